package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.Catalog;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CorruptCatalogException;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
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
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/** Compares the catalog with the archives, using only file names, sizes and catalog entries. */
public final class CatalogConsistencyCheck {
    private static final Set<String> REPOSITORY_FILES = Set.of(
            RepositoryStorage.MARKER,
            RepositoryStorage.CATALOG,
            RepositoryStorage.MIRROR,
            Repository.LAST_RUN,
            Repository.LAST_DRILLS,
            SuccessionFile.NAME,
            RepositorySpaceReserve.FILE,
            RepositoryStorage.LOCKS,
            DirectoryStorage.INCOMING,
            "lost+found");

    private final Repository repository;

    public CatalogConsistencyCheck(Repository repository) {
        this.repository = repository;
    }

    /**
     * Runs the check. The caller must hold a lock that excludes deletions. Concurrent backups are allowed, because the
     * read order matches the writer's steps: the catalog before the archives and, for an uncataloged archive, the
     * marker before the entry.
     */
    public List<RepositoryIssue> run() throws IOException {
        List<RepositoryIssue> issues = new ArrayList<>();
        Catalog catalog = repository.catalog();
        Map<String, StorageItem> archives = archives(issues);
        checkLeftovers(issues);
        Set<String> known = new HashSet<>();
        catalog.entries().forEach(entry -> known.add(entry.id()));
        catalog.entries().forEach(entry -> checkEntry(entry, archives.get(entry.id()), known, issues));
        checkObjectLocks(catalog.entries(), issues);
        for (CatalogEntry leaving : catalog.leaving()) {
            issues.add(new RepositoryIssue(RepositoryIssueKind.DELETION_UNFINISHED, leaving.id()));
        }
        checkForeignCatalogFiles(issues);
        issues.addAll(unknownBackups(catalog, archives.keySet()));
        return issues;
    }

    /** Reports only the backups whose entries are missing or corrupt. The caller locks as for {@link #run}. */
    List<RepositoryIssue> unknownBackups(Catalog catalog) throws IOException {
        return unknownBackups(catalog, archives(new ArrayList<>()).keySet());
    }

    private List<RepositoryIssue> unknownBackups(Catalog catalog, Set<String> archiveIds) throws IOException {
        List<RepositoryIssue> issues = new ArrayList<>();
        Set<String> uncataloged = new TreeSet<>(archiveIds);
        catalog.entries().forEach(entry -> uncataloged.remove(entry.id()));
        catalog.leaving().forEach(entry -> uncataloged.remove(entry.id()));
        for (CorruptCatalogException damaged : catalog.damaged()) {
            String id = idOf(damaged);
            uncataloged.remove(id);
            issues.add(new RepositoryIssue(RepositoryIssueKind.ENTRY_DAMAGED, id));
        }
        for (String id : uncataloged) {
            if (!isInProgress(id) && !hasPendingEntry(id) && !hasEntry(id)) {
                issues.add(new RepositoryIssue(RepositoryIssueKind.ENTRY_MISSING, id));
            }
        }
        return issues;
    }

    /**
     * Reports backups with a missing object lock. A backup is locked once it is cataloged, and again with each
     * descendant. While its marker exists, the lock is still to be applied by the writer or, if the writer died, by the
     * next process.
     */
    private void checkObjectLocks(List<CatalogEntry> entries, List<RepositoryIssue> issues) throws IOException {
        Optional<Duration> lockFor = repository.lockFor();
        if (lockFor.isEmpty()) {
            return;
        }
        BackupChainResolver chains = BackupChainResolver.of(entries);
        List<String> marked = IncomingBackup.listMarkers(repository, Instant.now()).stream()
                .map(mark -> mark.id().value())
                .toList();
        Map<CatalogEntry, Instant> requiredUntil = new LinkedHashMap<>();
        for (CatalogEntry entry : entries) {
            Instant until = entry.backupId().startedAt().plus(lockFor.get());
            if (until.isAfter(Instant.now()) && !marked.contains(entry.id())) {
                chains.chain(entry.id())
                        .ifPresent(chain -> chain.archives()
                                .forEach(each -> requiredUntil.merge(
                                        each, until, BinaryOperator.maxBy(Comparator.naturalOrder()))));
            }
        }
        Map<String, Instant> locked = repository.lockedUntil(requiredUntil.keySet());
        requiredUntil.forEach((entry, until) -> {
            if (locked.getOrDefault(entry.id(), Instant.MIN).isBefore(until)) {
                issues.add(new RepositoryIssue(RepositoryIssueKind.UNLOCKED, entry.id()));
            }
        });
    }

    private boolean isInProgress(String id) throws IOException {
        return IncomingBackup.listMarkers(repository, Instant.now()).stream()
                .anyMatch(mark -> mark.id().value().equals(id) && !mark.stale());
    }

    /**
     * Returns whether the archive has a pending entry. It is already reported as a leftover, and the next backup
     * catalogs it.
     */
    private boolean hasPendingEntry(String id) throws IOException {
        return IncomingBackup.pendingEntry(repository, new BackupId(id)).isPresent();
    }

    private boolean hasEntry(String id) throws IOException {
        return repository
                .storage()
                .read(RepositoryStorage.CATALOG + "/" + id + Repository.SUFFIX)
                .isPresent();
    }

    private static String idOf(CorruptCatalogException damaged) {
        String name = damaged.getMessage().substring(RepositoryStorage.CATALOG.length() + 1);
        return name.substring(0, name.indexOf(Repository.SUFFIX));
    }

    private Map<String, StorageItem> archives(List<RepositoryIssue> issues) throws IOException {
        Map<String, StorageItem> archives = new HashMap<>();
        for (StorageItem item : repository.storage().list("")) {
            Optional<BackupId> id = item.directory() ? Optional.empty() : BackupId.ofArchive(item.name());
            if (id.isPresent()) {
                archives.put(id.get().value(), item);
            } else if (!REPOSITORY_FILES.contains(item.name()) && !DirectoryStorage.isTemporary(item.name())) {
                issues.add(new RepositoryIssue(RepositoryIssueKind.FOREIGN, item.name()));
            }
        }
        return archives;
    }

    private void checkForeignCatalogFiles(List<RepositoryIssue> issues) throws IOException {
        for (StorageItem item : repository.storage().list(RepositoryStorage.CATALOG)) {
            if (Repository.entryId(item.name()).isEmpty() && !DirectoryStorage.isTemporary(item.name())) {
                issues.add(new RepositoryIssue(
                        RepositoryIssueKind.FOREIGN, RepositoryStorage.CATALOG + "/" + item.name()));
            }
        }
    }

    private void checkLeftovers(List<RepositoryIssue> issues) throws IOException {
        for (IncomingBackupMarker mark : IncomingBackup.listMarkers(repository, Instant.now())) {
            if (mark.stale()) {
                issues.add(new RepositoryIssue(
                        RepositoryIssueKind.LEFTOVER, mark.id().value()));
            }
        }
    }

    private static void checkEntry(
            CatalogEntry entry, StorageItem archive, Set<String> known, List<RepositoryIssue> issues) {
        if (archive == null || !archive.name().equals(entry.archive())) {
            issues.add(new RepositoryIssue(RepositoryIssueKind.ARCHIVE_MISSING, entry.id()));
        } else if (archive.sizeBytes() != entry.sizeBytes()) {
            issues.add(new RepositoryIssue(RepositoryIssueKind.SIZE_DIFFERS, entry.id()));
        } else if (entry.verification() != null && !entry.verification().good()) {
            issues.add(new RepositoryIssue(RepositoryIssueKind.KNOWN_BAD, entry.id()));
        }
        if (entry.parentId().filter(parent -> !known.contains(parent)).isPresent()) {
            issues.add(new RepositoryIssue(RepositoryIssueKind.PARENT_MISSING, entry.id()));
        }
    }
}
