package io.raftkv.ctl.service.repository;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Corrects the catalogue from the archives. Archives are read, never changed. If an entry has to be made again, the
 * record of its last drill is lost, because only the entry had it.
 */
public final class CatalogRebuilder {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Disk disk;
    private final Clock clock;
    private final boolean encrypted;

    /**
     * @param lock held alone
     * @param encrypted whether all archives here are: another one is not catalogued
     */
    public CatalogRebuilder(Repository repository, RepositoryLock lock, Disk disk, Clock clock, boolean encrypted) {
        this.repository = repository;
        this.lock = lock;
        this.disk = disk;
        this.clock = clock;
        this.encrypted = encrypted;
    }

    public CatalogRepairResult repair(
            RepositoryIssue difference, Optional<BackupKey> key, Supplier<BackupProgress> progress) throws IOException {
        switch (difference.kind()) {
            case ENTRY_MISSING, ENTRY_DAMAGED, SIZE_DIFFERS, KNOWN_BAD -> {
                BackupId id = new BackupId(difference.name());
                Optional<String> archive = archive(id);
                return archive.isPresent()
                        ? readAgain(difference, id, archive.get(), key, progress.get())
                        : forget(difference, id);
            }
            case ARCHIVE_MISSING -> {
                return forget(difference, new BackupId(difference.name()));
            }
            case UNLOCKED -> {
                repository.lockDown(difference.name());
                return new CatalogRepairResult(difference, true, "locked");
            }
            case LEFTOVER -> {
                IncomingBackup.sweep(repository, lock);
                return new CatalogRepairResult(difference, true, "removed");
            }
            default -> {
                return new CatalogRepairResult(
                        difference, false, difference.kind().words());
            }
        }
    }

    private Optional<String> archive(BackupId id) throws IOException {
        return repository.storage().list("").stream()
                .map(StorageItem::name)
                .filter(name -> BackupId.ofArchive(name).filter(id::equals).isPresent())
                .findFirst();
    }

    private CatalogRepairResult readAgain(
            RepositoryIssue difference, BackupId id, String archive, Optional<BackupKey> key, BackupProgress progress)
            throws IOException {
        Path file = repository.storage().file(archive);
        try {
            if (encrypted) {
                BackupVerifier.requireEncrypted(file);
            }
            VerifiedBackup read = new BackupVerifier(disk, key).verify(file, progress);
            StoredArchive stored = StoredArchive.read(file, archive, BackupVerifier.keyIdOf(file), ignored -> {});
            lock.requireHeld();
            repository.put(CatalogEntry.of(id, stored, read, clock.millis()));
            repository.lockDown(id.value());
            return new CatalogRepairResult(
                    difference,
                    true,
                    "verified and added to the catalog, up to index "
                            + read.last().index());
        } catch (BackupInvalidException e) {
            return new CatalogRepairResult(difference, false, "not repaired: " + e.reason());
        } finally {
            repository.storage().release(archive);
        }
    }

    private CatalogRepairResult forget(RepositoryIssue difference, BackupId id) throws IOException {
        lock.requireHeld();
        repository.storage().delete(Repository.CATALOGUE + "/" + id + Repository.SUFFIX);
        return new CatalogRepairResult(difference, true, "its archive is missing: removed from the catalog");
    }
}
