package io.raftkv.ctl.service.repository;

import java.io.IOException;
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

/** Compares the catalogue with the archives. Reads names, sizes and entries, but no archive. */
public final class RepositoryCheck {
    private static final Set<String> OURS = Set.of(
            RepositoryMarker.FILE_NAME,
            Repository.CATALOGUE,
            Repository.LAST_RUN,
            Repository.LAST_DRILLS,
            RepositorySpaceReserve.FILE,
            RepositoryLock.DIRECTORY,
            DirectoryStorage.INCOMING,
            "lost+found");

    private final Repository repository;

    public RepositoryCheck(Repository repository) {
        this.repository = repository;
    }

    /**
     * Under a lock that keeps deletions out. Backups may be made meanwhile: the catalogue is read before the archives,
     * and of an archive that is not in it the mark before the entry, in the order in which their maker lets go of them.
     */
    public List<RepositoryIssue> run() throws IOException {
        List<RepositoryIssue> found = new ArrayList<>();
        Catalog catalogue = repository.catalogue();
        Map<String, StorageItem> archives = archives(found);
        leftovers(found);
        Set<String> known = new HashSet<>();
        catalogue.entries().forEach(entry -> known.add(entry.id()));
        catalogue.entries().forEach(entry -> judge(entry, archives.remove(entry.id()), known, found));
        unlocked(catalogue.entries(), found);
        for (CatalogEntry leaving : catalogue.leaving()) {
            archives.remove(leaving.id());
            found.add(new RepositoryIssue(RepositoryIssueKind.DELETION_UNFINISHED, leaving.id()));
        }
        foreignInCatalogue(found);
        for (CorruptCatalogException damaged : catalogue.damaged()) {
            String id = idOf(damaged);
            archives.remove(id);
            found.add(new RepositoryIssue(RepositoryIssueKind.ENTRY_DAMAGED, id));
        }
        for (String id : archives.keySet().stream().sorted().toList()) {
            if (!isBeingMade(id) && !isPublishedOnly(id) && !hasEntry(id)) {
                found.add(new RepositoryIssue(RepositoryIssueKind.ENTRY_MISSING, id));
            }
        }
        return found;
    }

    /**
     * A backup is locked once it is in the catalogue, and anew with each one that continues it. As long as it has its mark,
     * somebody still has to do that: its maker, or the next one after a dead maker.
     */
    private void unlocked(List<CatalogEntry> entries, List<RepositoryIssue> found) throws IOException {
        Optional<Duration> lockFor = repository.lockFor();
        if (lockFor.isEmpty()) {
            return;
        }
        BackupChains chains = BackupChains.of(entries);
        List<String> marked = IncomingBackup.marks(repository, Instant.now()).stream()
                .map(mark -> mark.id().value())
                .toList();
        Map<CatalogEntry, Instant> wanted = new LinkedHashMap<>();
        for (CatalogEntry entry : entries) {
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
                found.add(new RepositoryIssue(RepositoryIssueKind.UNLOCKED, entry.id()));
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

    private static String idOf(CorruptCatalogException damaged) {
        String name = damaged.getMessage().substring(Repository.CATALOGUE.length() + 1);
        return name.substring(0, name.indexOf(Repository.SUFFIX));
    }

    private Map<String, StorageItem> archives(List<RepositoryIssue> found) throws IOException {
        Map<String, StorageItem> archives = new HashMap<>();
        for (StorageItem item : repository.storage().list("")) {
            Optional<BackupId> id = item.directory() ? Optional.empty() : BackupId.ofArchive(item.name());
            if (id.isPresent()) {
                archives.put(id.get().value(), item);
            } else if (!OURS.contains(item.name()) && !DirectoryStorage.isTemporary(item.name())) {
                found.add(new RepositoryIssue(RepositoryIssueKind.FOREIGN, item.name()));
            }
        }
        return archives;
    }

    private void foreignInCatalogue(List<RepositoryIssue> found) throws IOException {
        for (StorageItem item : repository.storage().list(Repository.CATALOGUE)) {
            if (Repository.entryId(item.name()).isEmpty() && !DirectoryStorage.isTemporary(item.name())) {
                found.add(new RepositoryIssue(RepositoryIssueKind.FOREIGN, Repository.CATALOGUE + "/" + item.name()));
            }
        }
    }

    private void leftovers(List<RepositoryIssue> found) throws IOException {
        for (IncomingBackupMarker mark : IncomingBackup.marks(repository, Instant.now())) {
            if (mark.stale()) {
                found.add(new RepositoryIssue(
                        RepositoryIssueKind.LEFTOVER, mark.id().value()));
            }
        }
    }

    private static void judge(CatalogEntry entry, StorageItem archive, Set<String> known, List<RepositoryIssue> found) {
        if (archive == null || !archive.name().equals(entry.archive())) {
            found.add(new RepositoryIssue(RepositoryIssueKind.ARCHIVE_MISSING, entry.id()));
        } else if (archive.sizeBytes() != entry.sizeBytes()) {
            found.add(new RepositoryIssue(RepositoryIssueKind.SIZE_DIFFERS, entry.id()));
        } else if (entry.verification() != null && !entry.verification().good()) {
            found.add(new RepositoryIssue(RepositoryIssueKind.KNOWN_BAD, entry.id()));
        }
        if (entry.continues().filter(parent -> !known.contains(parent)).isPresent()) {
            found.add(new RepositoryIssue(RepositoryIssueKind.PARENT_MISSING, entry.id()));
        }
    }
}
