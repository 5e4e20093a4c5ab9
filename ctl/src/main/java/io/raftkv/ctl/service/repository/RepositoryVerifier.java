package io.raftkv.ctl.service.repository;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.StoredArchive;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

/** Verifies a repository's archives and records the results in the catalog. */
public final class RepositoryVerifier {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Disk disk;
    private final Clock clock;

    public RepositoryVerifier(Repository repository, RepositoryLock lock, Disk disk, Clock clock) {
        this.repository = repository;
        this.lock = lock;
        this.disk = disk;
        this.clock = clock;
    }

    /**
     * Verifies that the file is byte for byte identical to the cataloged file. Requires no key.
     *
     * @throws BackupInvalidException if it differs; the failure is recorded in the catalog
     */
    public CatalogEntry verifyBytes(CatalogEntry entry, BackupProgressListener progress) throws IOException {
        return verifyAndRecord(entry, VerificationLevel.BYTES, () -> requireSameBytes(entry, progress));
    }

    /**
     * Verifies that the archive is restorable by unpacking it and comparing its contents with its manifest.
     *
     * @throws BackupInvalidException if verification fails; the failure is recorded in the catalog
     * @throws io.raftkv.backup.BackupKeyException if the key is missing or wrong; the catalog is unchanged
     */
    public CatalogEntry verifyContents(CatalogEntry entry, Optional<BackupKey> key, BackupProgressListener progress)
            throws IOException {
        return verifyAndRecord(entry, VerificationLevel.CONTENTS, () -> {
            Path file = repository.file(entry);
            if (entry.keyId() != null) {
                BackupVerifier.requireEncrypted(file);
            }
            VerifiedBackup read = new BackupVerifier(disk, key).verify(file, progress);
            boolean same = read.last().equals(entry.last())
                    && read.follows().equals(entry.snapshot())
                    && read.knownState().stateHash().equals(entry.stateHash());
            if (!same) {
                throw new BackupInvalidException(file, "it is intact, but does not match the catalog entry");
            }
        });
    }

    /** Marks an intact archive as damaged, because replaying its chain gives the wrong state. The mark is permanent. */
    public void recordFailedReplay(CatalogEntry entry, String problem) throws IOException {
        lock.requireHeld();
        repository.put(repository
                .require(entry.id())
                .withVerification(BackupCheckResult.bad(clock.millis(), VerificationLevel.RESTORED, problem)));
    }

    private interface Verification {
        void run() throws IOException;
    }

    private CatalogEntry verifyAndRecord(
            CatalogEntry entry, VerificationLevel verificationLevel, Verification verification) throws IOException {
        try {
            verification.run();
        } catch (NoSuchFileException e) {
            if (archiveExists(entry)) {
                throw e; // another path is missing, such as the temporary directory
            }
            BackupInvalidException missing = new BackupInvalidException(displayPath(entry), "it is missing");
            record(entry, BackupCheckResult.bad(clock.millis(), VerificationLevel.UNREAD, missing.reason()));
            throw missing;
        } catch (BackupInvalidException e) {
            record(entry, BackupCheckResult.of(e, verificationLevel, clock.millis()));
            // Do not report the path of a remote archive's local copy, which is about to be deleted.
            throw repository.directory().isPresent() ? e : new BackupInvalidException(displayPath(entry), e.reason());
        } finally {
            repository.release(entry);
        }
        return record(entry, BackupCheckResult.good(clock.millis(), verificationLevel));
    }

    private boolean archiveExists(CatalogEntry entry) throws IOException {
        return repository.storage().list("").stream()
                .anyMatch(item -> item.name().equals(entry.archive()));
    }

    private Path displayPath(CatalogEntry entry) {
        Path name = Path.of(entry.archive());
        return repository.directory().map(here -> here.resolve(name)).orElse(name);
    }

    private CatalogEntry record(CatalogEntry entry, BackupCheckResult backupCheckResult) throws IOException {
        return repository.record(lock, entry.id(), backupCheckResult);
    }

    private void requireSameBytes(CatalogEntry entry, BackupProgressListener progress) throws IOException {
        Path file = repository.file(entry);
        long size = Files.size(file);
        if (size != entry.sizeBytes()) {
            throw new BackupInvalidException(file, "it has " + size + " bytes instead of " + entry.sizeBytes());
        }
        StoredArchive stored = StoredArchive.read(
                file, entry.archive(), Optional.ofNullable(entry.keyId()), done -> progress.progress(done, size));
        if (!stored.sha256().equals(entry.sha256())) {
            throw new BackupInvalidException(file, "its SHA-256 differs from the one in the catalog");
        }
    }
}
