package io.raftkv.ctl.service.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A backup being made. Its mark is in the repository from before the first byte until after the last, so that nobody
 * takes its files for leftovers, or deletes the backup that it continues.
 */
public final class IncomingBackup implements AutoCloseable {
    private final Repository repository;
    private final RepositoryLock lock;
    private final BackupId id;
    private final boolean encrypted;

    private IncomingBackup(Repository repository, RepositoryLock lock, BackupId id, boolean encrypted) {
        this.repository = repository;
        this.lock = lock;
        this.id = id;
        this.encrypted = encrypted;
    }

    static IncomingBackup begin(
            Repository repository, RepositoryLock lock, Instant startedAt, boolean encrypted, Optional<String> parent)
            throws IOException {
        RepositoryStorage storage = repository.storage();
        for (int number = 1; number <= BackupId.NUMBER_MAX; number++) {
            BackupId id = BackupId.of(startedAt, number);
            byte[] marker = lock.holder().forBackup(id, parent.orElse(null)).encode();
            if (!storage.create(markerName(id), marker)) {
                continue;
            }
            // Looked at under the mark: before it, the last one who had it could still publish this id.
            if (!isTaken(repository, id)) {
                lock.keepAlive(markerName(id), marker);
                return new IncomingBackup(repository, lock, id, encrypted);
            }
            storage.delete(markerName(id));
        }
        throw new CtlException(
                ExitCode.FAILURE, BackupId.NUMBER_MAX + " backups were started in one second", "try again later");
    }

    /**
     * One that another repository has. It keeps its id, because others may continue it.
     *
     * @throws CtlException {@link ExitCode#LOCKED} while somebody else copies it
     */
    static IncomingBackup copyOf(Repository repository, RepositoryLock lock, CatalogEntry entry) throws IOException {
        BackupId id = entry.backupId();
        requireFree(repository, entry);
        byte[] marker = lock.holder().forBackup(id, entry.parent()).encode();
        if (!repository.storage().create(markerName(id), marker)) {
            throw new CtlException(
                    ExitCode.LOCKED, id + " is already being copied to " + repository.location(), "try again later");
        }
        lock.keepAlive(markerName(id), marker);
        return new IncomingBackup(repository, lock, id, entry.keyId() != null);
    }

    /** An entry whose archive was lost is no obstacle: the copy brings it back. */
    private static void requireFree(Repository repository, CatalogEntry original) throws IOException {
        Optional<CatalogEntry> known = repository.catalog().entries().stream()
                .filter(entry -> entry.id().equals(original.id()))
                .findFirst();
        if (known.isPresent() && !known.get().sha256().equals(original.sha256())) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    repository.location() + " already has another backup with the ID " + original.id(),
                    "copy to a separate repository: raftkvctl repo init");
        }
        if (known.isEmpty() && isTaken(repository, original.backupId())) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    repository.location() + " has an archive of " + original.id() + " that is not in its catalog",
                    "raftkvctl repo check --rebuild --repo " + repository.location());
        }
    }

    private static boolean isTaken(Repository repository, BackupId id) throws IOException {
        boolean archive = repository.storage().list("").stream()
                .anyMatch(item ->
                        BackupId.ofArchive(item.name()).filter(id::equals).isPresent());
        return archive
                || repository
                        .storage()
                        .read(Repository.CATALOG + "/" + id + Repository.SUFFIX)
                        .isPresent();
    }

    private static String markerName(BackupId id) {
        return DirectoryStorage.INCOMING + "/" + id + Repository.SUFFIX;
    }

    /** @param now by the clock of the place */
    static List<IncomingBackupMarker> listMarkers(Repository repository, Instant now) throws IOException {
        List<IncomingBackupMarker> listMarkers = new ArrayList<>();
        for (StorageItem item : repository.storage().list(DirectoryStorage.INCOMING)) {
            Optional<BackupId> id = Repository.entryId(item.name());
            if (id.isEmpty()) {
                continue;
            }
            Optional<byte[]> content = repository.storage().read(markerName(id.get()));
            if (content.isPresent()) {
                Optional<RepositoryLockHolder> maker = RepositoryLockHolder.decode(content.get());
                boolean expired =
                        item.modified().plus(repository.times().expiry()).isBefore(now);
                listMarkers.add(new IncomingBackupMarker(
                        id.get(),
                        maker.orElse(null),
                        expired || maker.isPresent() && maker.get().isKnownDead()));
            }
        }
        return listMarkers;
    }

    /**
     * Removes what dead processes left behind, and catalogues any archive that they had verified and published. The
     * mark goes last: without it, nobody would know whose the rest is.
     *
     * @return the backups that were never finished
     */
    static List<BackupId> cleanUpAbandoned(Repository repository, RepositoryLock lock) throws IOException {
        List<BackupId> abandoned = new ArrayList<>();
        Instant now = lock.now();
        for (IncomingBackupMarker marker : listMarkers(repository, now)) {
            if (marker.stale()) {
                Optional<CatalogEntry> pendingEntry = pendingEntry(repository, marker.id());
                if (pendingEntry.isPresent()) {
                    lock.requireHeld();
                    repository.put(pendingEntry.get());
                }
                repository.applyObjectLock(marker.id().value());
                repository.storage().discard(marker.id().archive(false));
                repository.storage().discard(marker.id().archive(true));
                repository.storage().revoke(markerName(marker.id()));
                if (pendingEntry.isEmpty() && !isTaken(repository, marker.id())) {
                    abandoned.add(marker.id());
                }
            }
        }
        deleteTemporaryFiles(repository, now);
        repository.storage().normalizeOwnership();
        return abandoned;
    }

    /** Small files whose writer was killed before it could rename them. */
    private static void deleteTemporaryFiles(Repository repository, Instant now) throws IOException {
        for (String directory : List.of(
                "", Repository.CATALOG + "/", DirectoryStorage.INCOMING + "/", RepositoryLock.DIRECTORY + "/")) {
            for (StorageItem item : repository.storage().list(directory)) {
                boolean old = item.modified().plus(repository.times().expiry()).isBefore(now);
                if (old && DirectoryStorage.isTemporary(item.name())) {
                    repository.storage().delete(directory + item.name());
                }
            }
        }
    }

    /** The entry still missing for an archive that already has its final name; empty if none is missing. */
    static Optional<CatalogEntry> pendingEntry(Repository repository, BackupId id) throws IOException {
        RepositoryStorage storage = repository.storage();
        if (storage.read(Repository.CATALOG + "/" + id + Repository.SUFFIX).isPresent()) {
            return Optional.empty();
        }
        for (StorageItem item : storage.list("")) {
            boolean archive = BackupId.ofArchive(item.name()).filter(id::equals).isPresent();
            Optional<byte[]> pending = archive ? storage.read(pendingEntryName(item.name())) : Optional.empty();
            if (pending.isPresent()) {
                try {
                    return Optional.of(Repository.decode(id, pending.get()));
                } catch (CorruptCatalogException corrupt) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /** Lies beside the staged archive, and goes with it. */
    private static String pendingEntryName(String archive) {
        return DirectoryStorage.INCOMING + "/" + archive + ".entry";
    }

    public BackupId id() {
        return id;
    }

    /** Where to write the archive. */
    public Path file() throws IOException {
        return repository.storage().stage(archive());
    }

    private String archive() {
        return id.archive(encrypted);
    }

    /**
     * Gives the archive its name, and then its entry. The entry is written beside the staged archive first: who is
     * killed between the two leaves to the next one all that it takes to end it.
     *
     * @param read what was read back from {@link #file}
     * @throws CtlException {@link ExitCode#LOCKED} when the lock was lost: the archive is not published;
     *     {@link ExitCode#PARTIAL} when it is, but its entry found no room, which the next one to come here enters; or
     *     when it could not be locked
     */
    public CatalogEntry publish(VerifiedBackup read, StoredArchive stored, Instant now) throws IOException {
        return publish(CatalogEntry.of(id, stored, read, now.toEpochMilli()));
    }

    /**
     * The same for a copy, whose bytes were read back and are those that {@code original} tells.
     *
     * @param original of the other repository
     */
    public CatalogEntry publishCopy(CatalogEntry original, Instant now) throws IOException {
        return publish(original.withVerification(BackupCheckResult.good(now.toEpochMilli(), VerificationLevel.BYTES)));
    }

    private CatalogEntry publish(CatalogEntry entry) throws IOException {
        repository.storage().uploadStaged(archive());
        repository.storage().put(pendingEntryName(archive()), CatalogCodec.encode(entry));
        lock.requireHeld();
        repository.storage().publish(archive());
        try {
            repository.put(entry);
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    id + " was written and verified, but it could not be added to the catalog: " + ErrorMessages.of(e)
                            + "; the backup is kept",
                    "free up disk space in " + repository.location()
                            + "; the next backup then updates the catalog, or you can update it now: raftkvctl"
                            + " repo check --rebuild --repo " + repository.location(),
                    e);
        }
        applyObjectLock(entry);
        return entry;
    }

    private void applyObjectLock(CatalogEntry entry) throws IOException {
        try {
            repository.applyObjectLock(entry.id());
        } catch (RemoteStorageException e) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    id + " was written and verified, but it could not be locked: " + ErrorMessages.of(e)
                            + "; the backup is kept",
                    e.remedy().map(remedy -> remedy + "; then lock it: ").orElse("lock it: ")
                            + "raftkvctl repo check --rebuild --repo " + repository.location(),
                    e);
        }
    }

    /** What {@link #publish} is told of the file, computed by whoever wrote it. */
    public StoredArchive stored(long sizeBytes, String sha256, Optional<String> keyId) {
        return new StoredArchive(archive(), sizeBytes, sha256, keyId);
    }

    /**
     * An archive with its final name is never given up: what its entry still needs stays, with the mark that points to
     * it.
     */
    @Override
    public void close() throws IOException {
        lock.stopKeepAlive(markerName(id));
        if (pendingEntry(repository, id).isPresent()) {
            return;
        }
        repository.storage().discard(archive());
        repository.storage().delete(markerName(id));
    }
}
