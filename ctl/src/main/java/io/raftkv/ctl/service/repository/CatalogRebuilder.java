package io.raftkv.ctl.service.repository;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.StoredArchive;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/** Repairs the catalog from the archives, which are never modified, and from the {@link CatalogMirror}. */
public final class CatalogRebuilder {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Disk disk;
    private final Clock clock;
    private final boolean encrypted;

    /**
     * Creates a rebuilder.
     *
     * @param lock an exclusive lock
     * @param encrypted whether all archives must be encrypted; if so, unencrypted archives are not cataloged
     */
    public CatalogRebuilder(Repository repository, RepositoryLock lock, Disk disk, Clock clock, boolean encrypted) {
        this.repository = repository;
        this.lock = lock;
        this.disk = disk;
        this.clock = clock;
        this.encrypted = encrypted;
    }

    public CatalogRepairResult repair(
            RepositoryIssue repositoryIssue, Optional<BackupKey> key, Supplier<BackupProgressListener> progress)
            throws IOException {
        switch (repositoryIssue.kind()) {
            case ENTRY_MISSING, ENTRY_DAMAGED, SIZE_DIFFERS, KNOWN_BAD -> {
                BackupId id = new BackupId(repositoryIssue.name());
                Optional<String> archive = archive(id);
                return archive.isPresent()
                        ? rebuildEntry(repositoryIssue, id, archive.get(), key, progress.get())
                        : removeEntry(repositoryIssue, id);
            }
            case ARCHIVE_MISSING -> {
                return removeEntry(repositoryIssue, new BackupId(repositoryIssue.name()));
            }
            case UNLOCKED -> {
                repository.applyObjectLock(repositoryIssue.name());
                return new CatalogRepairResult(repositoryIssue, true, "locked");
            }
            case LEFTOVER -> {
                IncomingBackup.cleanUpAbandoned(repository, lock);
                return new CatalogRepairResult(repositoryIssue, true, "removed");
            }
            default -> {
                return new CatalogRepairResult(
                        repositoryIssue, false, repositoryIssue.kind().description());
            }
        }
    }

    private Optional<String> archive(BackupId id) throws IOException {
        return repository.storage().list("").stream()
                .map(StorageItem::name)
                .filter(name -> BackupId.ofArchive(name).filter(id::equals).isPresent())
                .findFirst();
    }

    private CatalogRepairResult rebuildEntry(
            RepositoryIssue repositoryIssue,
            BackupId id,
            String archive,
            Optional<BackupKey> key,
            BackupProgressListener progress)
            throws IOException {
        if (repositoryIssue.kind() == RepositoryIssueKind.KNOWN_BAD) {
            CatalogEntry entry = repository.require(id.value());
            if (entry.failedReplay()) {
                return new CatalogRepairResult(
                        repositoryIssue,
                        false,
                        "not repaired: " + entry.verification().problem());
            }
        }
        Path file = repository.storage().file(archive);
        try {
            if (encrypted) {
                BackupVerifier.requireEncrypted(file);
            }
            VerifiedBackup read = new BackupVerifier(disk, key).verify(file, progress);
            StoredArchive stored = StoredArchive.read(file, archive, BackupVerifier.keyIdOf(file), ignored -> {});
            lock.requireHeld();
            Optional<CatalogEntry> recorded = repository.intactEntry(id);
            CatalogEntry entry = CatalogEntry.of(id, stored, read, clock.millis())
                    .rebuiltWith(
                            recorded.isPresent()
                                    ? recorded
                                    : repository.mirror().read(id));
            repository.put(entry);
            repository.applyObjectLock(id.value());
            return new CatalogRepairResult(
                    repositoryIssue,
                    true,
                    "verified and added to the catalog, up to index "
                            + read.last().index()
                            + (entry.hasUnknownPurpose()
                                    ? "; its purpose is unknown, so pruning keeps it until newer backups satisfy every rule"
                                    : ""));
        } catch (BackupInvalidException e) {
            return new CatalogRepairResult(repositoryIssue, false, "not repaired: " + e.reason());
        } finally {
            repository.storage().release(archive);
        }
    }

    private CatalogRepairResult removeEntry(RepositoryIssue repositoryIssue, BackupId id) throws IOException {
        lock.requireHeld();
        repository.storage().delete(RepositoryStorage.CATALOG + "/" + id + Repository.SUFFIX);
        repository.mirror().delete(id.value());
        return new CatalogRepairResult(repositoryIssue, true, "its archive is missing: removed from the catalog");
    }
}
