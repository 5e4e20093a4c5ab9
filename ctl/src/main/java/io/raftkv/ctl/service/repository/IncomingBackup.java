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
            Repository repository, RepositoryLock lock, Instant begun, boolean encrypted, Optional<String> parent)
            throws IOException {
        RepositoryStorage storage = repository.storage();
        for (int number = 1; number <= BackupId.NUMBER_MAX; number++) {
            BackupId id = BackupId.of(begun, number);
            byte[] mark = lock.holder().making(id, parent.orElse(null)).encode();
            if (!storage.create(markName(id), mark)) {
                continue;
            }
            // Looked at under the mark: before it, the last one who had it could still publish this id.
            if (!isTaken(repository, id)) {
                lock.keepAlive(markName(id), mark);
                return new IncomingBackup(repository, lock, id, encrypted);
            }
            storage.delete(markName(id));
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
        byte[] mark = lock.holder().making(id, entry.parent()).encode();
        if (!repository.storage().create(markName(id), mark)) {
            throw new CtlException(
                    ExitCode.LOCKED, id + " is already being copied to " + repository.location(), "try again later");
        }
        lock.keepAlive(markName(id), mark);
        return new IncomingBackup(repository, lock, id, entry.keyId() != null);
    }

    /** An entry whose archive was lost is no obstacle: the copy brings it back. */
    private static void requireFree(Repository repository, CatalogEntry original) throws IOException {
        Optional<CatalogEntry> known = repository.catalogue().entries().stream()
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
                        .read(Repository.CATALOGUE + "/" + id + Repository.SUFFIX)
                        .isPresent();
    }

    private static String markName(BackupId id) {
        return DirectoryStorage.INCOMING + "/" + id + Repository.SUFFIX;
    }

    /** @param now by the clock of the place */
    static List<IncomingBackupMarker> marks(Repository repository, Instant now) throws IOException {
        List<IncomingBackupMarker> marks = new ArrayList<>();
        for (StorageItem item : repository.storage().list(DirectoryStorage.INCOMING)) {
            Optional<BackupId> id = Repository.entryId(item.name());
            if (id.isEmpty()) {
                continue;
            }
            Optional<byte[]> content = repository.storage().read(markName(id.get()));
            if (content.isPresent()) {
                Optional<RepositoryLockHolder> maker = RepositoryLockHolder.decode(content.get());
                boolean expired =
                        item.modified().plus(repository.times().expiry()).isBefore(now);
                marks.add(new IncomingBackupMarker(
                        id.get(),
                        maker.orElse(null),
                        expired || maker.isPresent() && maker.get().isKnownDead()));
            }
        }
        return marks;
    }

    /**
     * Removes what dead processes left behind, and catalogues any archive that they had verified and published. The
     * mark goes last: without it, nobody would know whose the rest is.
     *
     * @return the backups that were never finished
     */
    static List<BackupId> sweep(Repository repository, RepositoryLock lock) throws IOException {
        List<BackupId> swept = new ArrayList<>();
        Instant now = lock.now();
        for (IncomingBackupMarker mark : marks(repository, now)) {
            if (mark.stale()) {
                Optional<CatalogEntry> published = published(repository, mark.id());
                if (published.isPresent()) {
                    lock.requireHeld();
                    repository.put(published.get());
                }
                repository.lockDown(mark.id().value());
                repository.storage().discard(mark.id().archive(false));
                repository.storage().discard(mark.id().archive(true));
                repository.storage().revoke(markName(mark.id()));
                if (published.isEmpty() && !isTaken(repository, mark.id())) {
                    swept.add(mark.id());
                }
            }
        }
        sweepTemporary(repository, now);
        repository.storage().unifyRights();
        return swept;
    }

    /** Small files whose writer was killed before it could rename them. */
    private static void sweepTemporary(Repository repository, Instant now) throws IOException {
        for (String directory : List.of(
                "", Repository.CATALOGUE + "/", DirectoryStorage.INCOMING + "/", RepositoryLock.DIRECTORY + "/")) {
            for (StorageItem item : repository.storage().list(directory)) {
                boolean old = item.modified().plus(repository.times().expiry()).isBefore(now);
                if (old && DirectoryStorage.isTemporary(item.name())) {
                    repository.storage().delete(directory + item.name());
                }
            }
        }
    }

    /** The entry still missing for an archive that already has its final name; empty if none is missing. */
    static Optional<CatalogEntry> published(Repository repository, BackupId id) throws IOException {
        RepositoryStorage storage = repository.storage();
        if (storage.read(Repository.CATALOGUE + "/" + id + Repository.SUFFIX).isPresent()) {
            return Optional.empty();
        }
        for (StorageItem item : storage.list("")) {
            boolean archive = BackupId.ofArchive(item.name()).filter(id::equals).isPresent();
            Optional<byte[]> owed = archive ? storage.read(owedName(item.name())) : Optional.empty();
            if (owed.isPresent()) {
                try {
                    return Optional.of(Repository.decode(id, owed.get()));
                } catch (CorruptCatalogException readFromTheArchiveInstead) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    /** Lies beside the staged archive, and goes with it. */
    private static String owedName(String archive) {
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
        repository.storage().deliver(archive());
        repository.storage().put(owedName(archive()), CatalogCodec.encode(entry));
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
        lockDown(entry);
        return entry;
    }

    private void lockDown(CatalogEntry entry) throws IOException {
        try {
            repository.lockDown(entry.id());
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
        lock.letGo(markName(id));
        if (published(repository, id).isPresent()) {
            return;
        }
        repository.storage().discard(archive());
        repository.storage().delete(markName(id));
    }
}
