package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.StoredArchive;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A backup that is being written to a repository. Its marker file exists for the whole write, so that other processes
 * neither treat its files as leftovers nor delete its parent.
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
        lock.discardOnInterrupt(this);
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
            // Check only while holding the marker, because its previous holder could still publish this ID until then.
            if (!isTaken(repository, id)) {
                lock.keepAlive(markerName(id), marker);
                return new IncomingBackup(repository, lock, id, encrypted);
            }
            storage.delete(markerName(id));
        }
        throw CtlException.failure(BackupId.NUMBER_MAX + " backups were started in one second", "try again later");
    }

    /**
     * Starts copying a backup from another repository. The copy keeps its ID, because incremental backups may refer to
     * it.
     *
     * @throws CtlException {@link ExitCode#LOCKED} if another process is copying the backup
     */
    static IncomingBackup copyOf(Repository repository, RepositoryLock lock, CatalogEntry entry, boolean encrypted)
            throws IOException {
        BackupId id = entry.backupId();
        requireFree(repository, entry);
        byte[] marker = lock.holder().forBackup(id, entry.parent()).encode();
        if (!repository.storage().create(markerName(id), marker)) {
            throw new CtlException(
                    ExitCode.LOCKED, id + " is already being copied to " + repository.location(), "try again later");
        }
        lock.keepAlive(markerName(id), marker);
        return new IncomingBackup(repository, lock, id, encrypted);
    }

    /**
     * Checks that the ID is available. A matching entry whose archive was lost is allowed, because the copy replaces
     * the archive.
     */
    private static void requireFree(Repository repository, CatalogEntry original) throws IOException {
        Optional<CatalogEntry> known = repository.catalog().entries().stream()
                .filter(entry -> entry.id().equals(original.id()))
                .findFirst();
        if (known.isPresent() && !known.get().describesSameBackup(original)) {
            throw CtlException.refused(
                    repository.location() + " already has another backup with the ID " + original.id(),
                    "copy to a separate repository: raftkvctl repo init");
        }
        if (known.isEmpty() && isTaken(repository, original.backupId())) {
            throw CtlException.refused(
                    repository.location() + " has an archive of " + original.id() + " that is not in its catalog",
                    command("raftkvctl repo check --rebuild --repo %s", repository.location()));
        }
    }

    private static boolean isTaken(Repository repository, BackupId id) throws IOException {
        return publishedArchive(repository, id).isPresent()
                || repository
                        .storage()
                        .read(RepositoryStorage.CATALOG + "/" + id + Repository.SUFFIX)
                        .isPresent();
    }

    private static Optional<String> publishedArchive(Repository repository, BackupId id) throws IOException {
        for (String archive : List.of(id.archive(false), id.archive(true))) {
            if (repository.storage().size(archive).isPresent()) {
                return Optional.of(archive);
            }
        }
        return Optional.empty();
    }

    private static String markerName(BackupId id) {
        return DirectoryStorage.INCOMING + "/" + id + Repository.SUFFIX;
    }

    /**
     * Lists the markers.
     *
     * @param now the current time by the storage's clock
     */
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
     * Removes the leftovers of dead processes and catalogs any archive that they had verified and published. The marker
     * is removed last, because it identifies the other files.
     *
     * @return the backups that never finished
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

    /** Deletes temporary files whose writer was killed before renaming them. */
    private static void deleteTemporaryFiles(Repository repository, Instant now) throws IOException {
        for (String directory : List.of(
                "",
                RepositoryStorage.CATALOG + "/",
                RepositoryStorage.MIRROR + "/",
                DirectoryStorage.INCOMING + "/",
                RepositoryStorage.LOCKS + "/")) {
            for (StorageItem item : repository.storage().list(directory)) {
                boolean old = item.modified().plus(repository.times().expiry()).isBefore(now);
                if (old && DirectoryStorage.isTemporary(item.name())) {
                    repository.storage().delete(directory + item.name());
                }
            }
        }
    }

    /** Returns the pending catalog entry of an archive that already has its final name, or empty if there is none. */
    static Optional<CatalogEntry> pendingEntry(Repository repository, BackupId id) throws IOException {
        RepositoryStorage storage = repository.storage();
        if (storage.read(RepositoryStorage.CATALOG + "/" + id + Repository.SUFFIX)
                .isPresent()) {
            return Optional.empty();
        }
        Optional<String> archive = publishedArchive(repository, id);
        Optional<byte[]> pending =
                archive.isPresent() ? storage.read(pendingEntryName(archive.get())) : Optional.empty();
        return Repository.decodeIfIntact(id, pending);
    }

    /** Returns the name of the pending entry, which is stored and discarded with the staged archive. */
    private static String pendingEntryName(String archive) {
        return DirectoryStorage.INCOMING + "/" + archive + ".entry";
    }

    public BackupId id() {
        return id;
    }

    /** Returns the path to write the archive to. */
    public Path file() throws IOException {
        return repository.storage().stage(archive());
    }

    private String archive() {
        return id.archive(encrypted);
    }

    /**
     * Renames the archive to its final name, then adds it to the catalog. The entry is first written next to the staged
     * archive, so that the next process can finish after a crash between the two steps.
     *
     * @param read the result of verifying {@link #file}
     * @throws CtlException {@link ExitCode#LOCKED} if the repository lock was lost and the archive is not published;
     *     {@link ExitCode#PARTIAL} if the archive is published but could not be locked, or there was no space for its
     *     entry, which the next process then adds
     */
    public CatalogEntry publish(VerifiedBackup read, StoredArchive stored, Instant now) throws IOException {
        return publish(entryFor(read, stored, now));
    }

    /** Returns the catalog entry for the verified archive. */
    public CatalogEntry entryFor(VerifiedBackup read, StoredArchive stored, Instant now) {
        return CatalogEntry.of(id, stored, read, now.toEpochMilli());
    }

    /**
     * Publishes the archive as the end of a known chain, so that object lock does not need to read the catalog.
     *
     * @param chain ends with the result of {@link #entryFor}
     */
    public void publish(BackupChain chain) throws IOException {
        publish(chain.end(), Optional.of(chain));
    }

    /**
     * Publishes a copy whose bytes have been verified against {@code original}.
     *
     * @param original the source repository's entry
     */
    public CatalogEntry publishCopy(CatalogEntry original, Instant now) throws IOException {
        return publish(original.withVerification(BackupCheckResult.good(now.toEpochMilli(), VerificationLevel.BYTES)));
    }

    /** Publishes the archive with the result of {@link #entryFor}. */
    public CatalogEntry publish(CatalogEntry entry) throws IOException {
        return publish(entry, Optional.empty());
    }

    private CatalogEntry publish(CatalogEntry entry, Optional<BackupChain> chain) throws IOException {
        repository.storage().uploadStaged(archive());
        return publishUploaded(entry, chain);
    }

    /** Excludes {@link #close}, which another thread calls after Ctrl-C. */
    private synchronized CatalogEntry publishUploaded(CatalogEntry entry, Optional<BackupChain> chain)
            throws IOException {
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
                            + "; the next backup then updates the catalog, or you can update it now: "
                            + command("raftkvctl repo check --rebuild --repo %s", repository.location()),
                    e);
        }
        applyObjectLock(entry, chain);
        return entry;
    }

    private void applyObjectLock(CatalogEntry entry, Optional<BackupChain> chain) throws IOException {
        try {
            if (chain.isPresent()) {
                repository.applyObjectLock(chain.get().archives());
            } else {
                repository.applyObjectLock(entry.id());
            }
        } catch (RemoteStorageException e) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    id + " was written and verified, but it could not be locked: " + ErrorMessages.of(e)
                            + "; the backup is kept",
                    e.remedy().map(remedy -> remedy + "; then lock it: ").orElse("lock it: ")
                            + command("raftkvctl repo check --rebuild --repo %s", repository.location()),
                    e);
        }
    }

    /** Wraps the file properties that the writer computed, for {@link #publish}. */
    public StoredArchive stored(long sizeBytes, String sha256, Optional<String> keyId) {
        return new StoredArchive(archive(), sizeBytes, sha256, keyId);
    }

    /**
     * Discards the staged files. If a published archive is not yet in the catalog, keeps its pending entry and marker
     * so that the backup is not lost.
     */
    @Override
    public synchronized void close() throws IOException {
        lock.stopKeepAlive(markerName(id));
        try {
            if (pendingEntry(repository, id).isEmpty()) {
                repository.storage().discard(archive());
                repository.storage().delete(markerName(id));
            }
        } finally {
            lock.forget(this);
        }
    }
}
