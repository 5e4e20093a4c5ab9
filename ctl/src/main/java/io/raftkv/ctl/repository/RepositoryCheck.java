package io.raftkv.ctl.repository;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupVerifier.VerifiedBackup;
import io.raftkv.ctl.repository.CatalogueEntry.CatalogueDamagedException;
import io.raftkv.ctl.repository.CatalogueEntry.Outcome;
import io.raftkv.ctl.repository.CatalogueEntry.Proof;
import io.raftkv.ctl.repository.CatalogueEntry.StoredArchive;
import io.raftkv.ctl.repository.Repository.RepositoryMarker;
import io.raftkv.ctl.repository.Repository.SpareRoom;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/** Compares the catalogue with the archives. Reads names, sizes and entries, but no archive. */
public final class RepositoryCheck {
    private static final Set<String> OURS = Set.of(
            RepositoryMarker.FILE_NAME,
            Repository.CATALOGUE,
            Repository.LAST_RUN,
            Repository.LAST_DRILLS,
            SpareRoom.FILE,
            RepositoryLock.DIRECTORY,
            DirectoryStorage.INCOMING,
            "lost+found");

    private final Repository repository;

    public RepositoryCheck(Repository repository) {
        this.repository = repository;
    }

    /** What can be wrong. */
    public enum Kind {
        ARCHIVE_MISSING(true, "its archive is missing"),
        ENTRY_MISSING(true, "it is not in the catalog"),
        ENTRY_DAMAGED(true, "its catalog entry is corrupt"),
        SIZE_DIFFERS(true, "the size of its archive has changed"),
        PARENT_MISSING(true, "its parent backup is missing"),
        KNOWN_BAD(true, "its last verification failed"),
        UNLOCKED(true, "it can be deleted, though it should still be locked"),
        DELETION_UNFINISHED(false, "its deletion was interrupted; the next prune finishes it"),
        LEFTOVER(false, "it was left unfinished by a terminated process; the next backup cleans it up"),
        FOREIGN(false, "this file does not belong to the repository; ignored");

        private final boolean problem;
        private final String words;

        Kind(boolean problem, String words) {
            this.problem = problem;
            this.words = words;
        }

        /** Whether somebody has to act on it, or it is only good to know. */
        public boolean isProblem() {
            return problem;
        }

        public String words() {
            return words;
        }
    }

    /** @param name of the backup, or of the file that is none */
    public record Difference(Kind kind, String name) {}

    /**
     * Under a lock that keeps deletions out. Backups may be made meanwhile: the catalogue is read before the archives,
     * and of an archive that is not in it the mark before the entry, in the order in which their maker lets go of them.
     */
    public List<Difference> run() throws IOException {
        List<Difference> found = new ArrayList<>();
        Repository.Catalogue catalogue = repository.catalogue();
        Map<String, RepositoryStorage.Item> archives = archives(found);
        leftovers(found);
        Set<String> known = new HashSet<>();
        catalogue.entries().forEach(entry -> known.add(entry.id()));
        catalogue.entries().forEach(entry -> judge(entry, archives.remove(entry.id()), known, found));
        unlocked(catalogue.entries(), found);
        for (CatalogueEntry leaving : catalogue.leaving()) {
            archives.remove(leaving.id());
            found.add(new Difference(Kind.DELETION_UNFINISHED, leaving.id()));
        }
        foreignInCatalogue(found);
        for (CatalogueDamagedException damaged : catalogue.damaged()) {
            String id = idOf(damaged);
            archives.remove(id);
            found.add(new Difference(Kind.ENTRY_DAMAGED, id));
        }
        for (String id : archives.keySet().stream().sorted().toList()) {
            if (!isBeingMade(id) && !isPublishedOnly(id) && !hasEntry(id)) {
                found.add(new Difference(Kind.ENTRY_MISSING, id));
            }
        }
        return found;
    }

    /**
     * A backup is locked once it is in the catalogue, and anew with each one that continues it. As long as it has its mark,
     * somebody still has to do that: its maker, or the next one after a dead maker.
     */
    private void unlocked(List<CatalogueEntry> entries, List<Difference> found) throws IOException {
        Optional<Duration> lockFor = repository.lockFor();
        if (lockFor.isEmpty()) {
            return;
        }
        BackupChains chains = BackupChains.of(entries);
        List<String> marked = IncomingBackup.marks(repository, Instant.now()).stream()
                .map(mark -> mark.id().value())
                .toList();
        Map<CatalogueEntry, Instant> wanted = new LinkedHashMap<>();
        for (CatalogueEntry entry : entries) {
            Instant until = entry.backupId().begun().plus(lockFor.get());
            if (until.isAfter(Instant.now()) && !marked.contains(entry.id())) {
                chains.chain(entry.id())
                        .ifPresent(chain -> chain.archives()
                                .forEach(each ->
                                        wanted.merge(each, until, BinaryOperator.maxBy(Comparator.naturalOrder()))));
            }
        }
        Map<String, Instant> locked = repository.lockedUntil(wanted.keySet());
        wanted.forEach((entry, until) -> {
            if (locked.getOrDefault(entry.id(), Instant.MIN).isBefore(until)) {
                found.add(new Difference(Kind.UNLOCKED, entry.id()));
            }
        });
    }

    private boolean isBeingMade(String id) throws IOException {
        return IncomingBackup.marks(repository, Instant.now()).stream()
                .anyMatch(mark -> mark.id().value().equals(id) && !mark.stale());
    }

    /** Already found, as a leftover: the next backup puts its entry into the catalogue. */
    private boolean isPublishedOnly(String id) throws IOException {
        return IncomingBackup.published(repository, new BackupId(id)).isPresent();
    }

    private boolean hasEntry(String id) throws IOException {
        return repository
                .storage()
                .read(Repository.CATALOGUE + "/" + id + Repository.SUFFIX)
                .isPresent();
    }

    private static String idOf(CatalogueDamagedException damaged) {
        String name = damaged.getMessage().substring(Repository.CATALOGUE.length() + 1);
        return name.substring(0, name.indexOf(Repository.SUFFIX));
    }

    private Map<String, RepositoryStorage.Item> archives(List<Difference> found) throws IOException {
        Map<String, RepositoryStorage.Item> archives = new HashMap<>();
        for (RepositoryStorage.Item item : repository.storage().list("")) {
            Optional<BackupId> id = item.directory() ? Optional.empty() : BackupId.ofArchive(item.name());
            if (id.isPresent()) {
                archives.put(id.get().value(), item);
            } else if (!OURS.contains(item.name()) && !DirectoryStorage.isTemporary(item.name())) {
                found.add(new Difference(Kind.FOREIGN, item.name()));
            }
        }
        return archives;
    }

    private void foreignInCatalogue(List<Difference> found) throws IOException {
        for (RepositoryStorage.Item item : repository.storage().list(Repository.CATALOGUE)) {
            if (Repository.entryId(item.name()).isEmpty() && !DirectoryStorage.isTemporary(item.name())) {
                found.add(new Difference(Kind.FOREIGN, Repository.CATALOGUE + "/" + item.name()));
            }
        }
    }

    private void leftovers(List<Difference> found) throws IOException {
        for (IncomingBackup.Mark mark : IncomingBackup.marks(repository, Instant.now())) {
            if (mark.stale()) {
                found.add(new Difference(Kind.LEFTOVER, mark.id().value()));
            }
        }
    }

    private static void judge(
            CatalogueEntry entry, RepositoryStorage.Item archive, Set<String> known, List<Difference> found) {
        if (archive == null || !archive.name().equals(entry.archive())) {
            found.add(new Difference(Kind.ARCHIVE_MISSING, entry.id()));
        } else if (archive.sizeBytes() != entry.sizeBytes()) {
            found.add(new Difference(Kind.SIZE_DIFFERS, entry.id()));
        } else if (entry.verification() != null && !entry.verification().good()) {
            found.add(new Difference(Kind.KNOWN_BAD, entry.id()));
        }
        if (entry.continues().filter(parent -> !known.contains(parent)).isPresent()) {
            found.add(new Difference(Kind.PARENT_MISSING, entry.id()));
        }
    }

    /**
     * Corrects the catalogue from the archives. Archives are read, never changed. If an entry has to be made again, the
     * record of its last drill is lost, because only the entry had it.
     */
    public static final class CatalogueRebuild {
        private final Repository repository;
        private final RepositoryLock lock;
        private final Disk disk;
        private final Clock clock;
        private final boolean encrypted;

        /**
         * @param lock held alone
         * @param encrypted whether all archives here are: another one is not catalogued
         */
        public CatalogueRebuild(Repository repository, RepositoryLock lock, Disk disk, Clock clock, boolean encrypted) {
            this.repository = repository;
            this.lock = lock;
            this.disk = disk;
            this.clock = clock;
            this.encrypted = encrypted;
        }

        /** What came of one difference. */
        public record Repair(Difference difference, boolean repaired, String words) {}

        public Repair repair(Difference difference, Optional<BackupKey> key, Supplier<BackupProgress> progress)
                throws IOException {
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
                    return new Repair(difference, true, "locked");
                }
                case LEFTOVER -> {
                    IncomingBackup.sweep(repository, lock);
                    return new Repair(difference, true, "removed");
                }
                default -> {
                    return new Repair(difference, false, difference.kind().words());
                }
            }
        }

        private Optional<String> archive(BackupId id) throws IOException {
            return repository.storage().list("").stream()
                    .map(RepositoryStorage.Item::name)
                    .filter(name -> BackupId.ofArchive(name).filter(id::equals).isPresent())
                    .findFirst();
        }

        private Repair readAgain(
                Difference difference, BackupId id, String archive, Optional<BackupKey> key, BackupProgress progress)
                throws IOException {
            Path file = repository.storage().file(archive);
            try {
                if (encrypted) {
                    BackupVerifier.requireEncrypted(file);
                }
                VerifiedBackup read = new BackupVerifier(disk, key).verify(file, progress);
                StoredArchive stored = StoredArchive.read(file, archive, BackupVerifier.keyIdOf(file), ignored -> {});
                lock.requireHeld();
                repository.put(CatalogueEntry.of(id, stored, read, clock.millis()));
                repository.lockDown(id.value());
                return new Repair(
                        difference,
                        true,
                        "verified and added to the catalog, up to index "
                                + read.last().index());
            } catch (BackupInvalidException e) {
                return new Repair(difference, false, "not repaired: " + e.reason());
            } finally {
                repository.storage().release(archive);
            }
        }

        private Repair forget(Difference difference, BackupId id) throws IOException {
            lock.requireHeld();
            repository.storage().delete(Repository.CATALOGUE + "/" + id + Repository.SUFFIX);
            return new Repair(difference, true, "its archive is missing: removed from the catalog");
        }
    }

    /** Reads back archives of a repository, and records the results in the catalogue. */
    public static final class ArchiveProof {
        private final Repository repository;
        private final RepositoryLock lock;
        private final Disk disk;
        private final Clock clock;

        public ArchiveProof(Repository repository, RepositoryLock lock, Disk disk, Clock clock) {
            this.repository = repository;
            this.lock = lock;
            this.disk = disk;
            this.clock = clock;
        }

        /**
         * Whether the file is, byte for byte, the one that was catalogued. Needs no key.
         *
         * @throws BackupInvalidException if not; the catalogue then says so
         */
        public CatalogueEntry proveBytes(CatalogueEntry entry, BackupProgress progress) throws IOException {
            return recorded(entry, Proof.BYTES, () -> requireSameBytes(entry, progress));
        }

        /**
         * Whether a restore can use it: it is unpacked, and all that is in it compared with its manifest.
         *
         * @throws BackupInvalidException if not; the catalogue then says so
         * @throws io.raftkv.backup.BackupKey.BackupKeyException if the key is missing or another one; the catalogue is not
         *     touched
         */
        public CatalogueEntry proveContents(CatalogueEntry entry, Optional<BackupKey> key, BackupProgress progress)
                throws IOException {
            return recorded(entry, Proof.CONTENTS, () -> {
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

        private interface Look {
            void run() throws IOException;
        }

        private CatalogueEntry recorded(CatalogueEntry entry, Proof proof, Look look) throws IOException {
            try {
                look.run();
            } catch (NoSuchFileException e) {
                if (isThere(entry)) {
                    throw e; // something else is missing, as a directory for temporary files
                }
                BackupInvalidException gone = new BackupInvalidException(place(entry), "it is missing");
                record(entry, Outcome.bad(clock.millis(), proof, gone.reason()));
                throw gone;
            } catch (BackupInvalidException e) {
                record(entry, Outcome.of(e, proof, clock.millis()));
                // Nobody looks for the copy of a remote archive on this machine, which is gone when this is read.
                throw repository.directory().isPresent() ? e : new BackupInvalidException(place(entry), e.reason());
            } finally {
                repository.release(entry);
            }
            return record(entry, Outcome.good(clock.millis(), proof));
        }

        private boolean isThere(CatalogueEntry entry) throws IOException {
            return repository.storage().list("").stream()
                    .anyMatch(item -> item.name().equals(entry.archive()));
        }

        private Path place(CatalogueEntry entry) {
            Path name = Path.of(entry.archive());
            return repository.directory().map(here -> here.resolve(name)).orElse(name);
        }

        private CatalogueEntry record(CatalogueEntry entry, Outcome outcome) throws IOException {
            return repository.record(lock, entry.id(), outcome);
        }

        private void requireSameBytes(CatalogueEntry entry, BackupProgress progress) throws IOException {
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
}
