package io.raftkv.ctl.service.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Deletes the backups that no retention rule keeps, under an exclusive lock. */
public final class BackupPruner {
    private final Repository repository;
    private final RepositoryLock lock;
    private final Clock clock;

    /**
     * Creates a pruner.
     *
     * @param lock an exclusive lock, held from before the decisions until after the last deletion
     */
    public BackupPruner(Repository repository, RepositoryLock lock, Clock clock) {
        this.repository = repository;
        this.lock = lock;
        this.clock = clock;
    }

    /**
     * Decides which backups to keep.
     *
     * @param clusters the IDs of the clusters to prune; empty for all clusters in the repository
     * @throws CtlException {@link ExitCode#REFUSED} if an archive is not in the catalog, because its dependencies are
     *     unknown
     */
    public List<RetentionDecision> decide(BackupRetentionPolicy policy, Set<String> clusters) throws IOException {
        for (RepositoryIssue each : new CatalogConsistencyCheck(repository).run()) {
            if (each.kind() == RepositoryIssueKind.ENTRY_MISSING || each.kind() == RepositoryIssueKind.ENTRY_DAMAGED) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        each.name() + ": " + each.kind().description() + ", so its dependencies are unknown",
                        "raftkvctl repo check --rebuild --repo " + repository.location());
            }
        }
        Map<String, String> pinned = new HashMap<>();
        for (IncomingBackupMarker mark : IncomingBackup.listMarkers(repository, lock.now())) {
            if (mark.maker() != null && mark.maker().parent() != null) {
                pinned.put(mark.maker().parent(), "needed by a backup in progress");
            }
        }
        List<CatalogEntry> entries = repository.catalog().entries();
        entries.stream()
                .filter(entry -> !clusters.isEmpty() && !clusters.contains(entry.clusterId()))
                .forEach(entry -> pinned.put(entry.id(), "belongs to another cluster"));
        List<CatalogEntry> present = repository.availableEntries();
        List<RetentionDecision> decisions = RetentionEvaluator.evaluate(entries, present, policy, pinned);
        Map<String, Instant> locked = repository.lockedUntil(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(RetentionDecision::entry)
                .toList());
        locked.forEach((id, until) -> pinned.put(id, "locked until " + until));
        return locked.isEmpty() ? decisions : RetentionEvaluator.evaluate(entries, present, policy, pinned);
    }

    /**
     * Completes deletions that a crash interrupted, then deletes the selected backups. Children are deleted before
     * their parents, so a crash never leaves an orphan.
     *
     * @param deleted called for each deleted backup
     */
    public void execute(List<RetentionDecision> decisions, Consumer<CatalogEntry> deleted) throws IOException {
        for (CatalogEntry partlyDeleted : repository.catalog().leaving()) {
            delete(partlyDeleted, deleted);
        }
        List<CatalogEntry> toDelete = new ArrayList<>(decisions.stream()
                .filter(decision -> !decision.kept())
                .map(RetentionDecision::entry)
                .toList());
        while (!toDelete.isEmpty()) {
            Set<String> needed = new HashSet<>();
            toDelete.forEach(entry -> entry.parentId().ifPresent(needed::add));
            CatalogEntry next = toDelete.stream()
                    .filter(entry -> !needed.contains(entry.id()))
                    .findFirst()
                    .orElse(toDelete.get(0));
            delete(next, deleted);
            toDelete.remove(next);
        }
        new RepositorySpaceReserve(repository.storage()).reserve();
    }

    private void delete(CatalogEntry entry, Consumer<CatalogEntry> deleted) throws IOException {
        repository.delete(lock, entry, clock.instant());
        deleted.accept(entry);
    }

    /**
     * Decides from the catalog which backups to keep and why, separately for each cluster.
     *
     * <p>Regardless of the policy, it keeps the newest backup with a fully verified chain, all backups of a cluster
     * without such a backup, and the ancestors of kept or in-progress backups. A backup that is corrupt, or depends on
     * a corrupt or missing backup, does not count toward any rule. Missing or unreadable archives may become available
     * again, so their entries and descendants are kept until that is resolved.
     */
    public static final class RetentionEvaluator {
        private RetentionEvaluator() {}

        /**
         * Applies the policy.
         *
         * @param present the entries whose archives exist
         * @param pinned the IDs to keep regardless of the policy, with the reason for each
         * @return a decision for each entry, newest first
         */
        static List<RetentionDecision> evaluate(
                List<CatalogEntry> entries,
                List<CatalogEntry> present,
                BackupRetentionPolicy policy,
                Map<String, String> pinned) {
            Map<String, List<String>> reasons = new HashMap<>();
            Map<String, List<CatalogEntry>> clusters = new TreeMap<>();
            entries.forEach(entry -> reasons.put(entry.id(), new ArrayList<>()));
            for (CatalogEntry entry : present) {
                clusters.computeIfAbsent(entry.clusterId(), unused -> new ArrayList<>())
                        .add(entry);
            }
            clusters.values().forEach(cluster -> {
                cluster.sort(CatalogEntry.BY_LOG_POSITION.reversed());
                evaluateCluster(cluster, policy, reasons);
            });
            pinned.forEach(
                    (id, reason) -> reasons.getOrDefault(id, new ArrayList<>()).add(reason));
            keepUnavailable(entries, present, reasons);
            keepAncestors(entries, reasons);
            return newestFirst(entries).stream()
                    .map(entry -> decision(entry, reasons.get(entry.id())))
                    .toList();
        }

        private static List<CatalogEntry> newestFirst(List<CatalogEntry> entries) {
            return entries.stream()
                    .sorted(Comparator.comparingLong(CatalogEntry::createdMillis)
                            .thenComparing(CatalogEntry::backupId)
                            .reversed())
                    .toList();
        }

        private static void evaluateCluster(
                List<CatalogEntry> newestFirst, BackupRetentionPolicy policy, Map<String, List<String>> reasons) {
            BackupChainResolver chains = BackupChainResolver.of(newestFirst);
            CatalogEntry verified = newestFirst.stream()
                    .filter(entry -> isVerified(chains, entry))
                    .findFirst()
                    .orElse(null);
            if (verified == null) {
                newestFirst.forEach(entry -> reasons.get(entry.id()).add("no backup of this cluster is verified"));
                return;
            }
            reasons.get(verified.id()).add("the newest verified backup");
            for (BackupRetentionPolicy.Rule rule : BackupRetentionPolicy.Rule.values()) {
                Set<String> buckets = new HashSet<>();
                for (CatalogEntry entry : newestFirst) {
                    boolean usable = isUsable(chains, entry);
                    if (usable && buckets.size() < policy.count(rule) && buckets.add(rule.bucket(entry))) {
                        String bucket = rule == BackupRetentionPolicy.Rule.LAST ? "" : " " + rule.bucket(entry);
                        reasons.get(entry.id()).add(rule.label() + bucket);
                    }
                }
            }
        }

        /** Checks the whole chain, because a restore needs every archive in it. */
        private static boolean isVerified(BackupChainResolver chains, CatalogEntry entry) {
            return chains.chain(entry.id())
                    .filter(chain -> chain.firstUnverified().isEmpty())
                    .isPresent();
        }

        /** Returns whether the chain has no known problem. */
        private static boolean isUsable(BackupChainResolver chains, CatalogEntry entry) {
            return chains.chain(entry.id())
                    .filter(chain -> chain.archives().stream().noneMatch(RetentionEvaluator::hasTransientFailure))
                    .isPresent();
        }

        private static boolean hasTransientFailure(CatalogEntry entry) {
            return entry.verification() != null && entry.verification().failedTransiently();
        }

        private static void keepUnavailable(
                List<CatalogEntry> entries, List<CatalogEntry> present, Map<String, List<String>> reasons) {
            Set<String> unavailable = new HashSet<>();
            entries.forEach(entry -> unavailable.add(entry.id()));
            present.forEach(entry -> unavailable.remove(entry.id()));
            unavailable.forEach(
                    id -> reasons.get(id).add("its archive is missing or has changed: raftkvctl repo check"));
            for (CatalogEntry entry : present) {
                if (hasTransientFailure(entry)) {
                    reasons.get(entry.id())
                            .add("it could not be read, possibly because of a temporary error: raftkvctl"
                                    + " backup verify " + entry.id());
                    unavailable.add(entry.id());
                }
            }
            boolean grown = true;
            while (grown) {
                grown = false;
                for (CatalogEntry entry : entries) {
                    if (unavailable.contains(entry.parent()) && unavailable.add(entry.id())) {
                        reasons.get(entry.id())
                                .add("depends on " + entry.parent() + ", which may become available again");
                        grown = true;
                    }
                }
            }
        }

        /** Keeps the ancestors of every kept backup, because a restore needs them. */
        private static void keepAncestors(List<CatalogEntry> entries, Map<String, List<String>> reasons) {
            Map<String, CatalogEntry> byId = new LinkedHashMap<>();
            entries.forEach(entry -> byId.put(entry.id(), entry));
            for (CatalogEntry entry : newestFirst(entries)) {
                if (reasons.get(entry.id()).isEmpty()) {
                    continue;
                }
                Set<String> seen = new HashSet<>();
                CatalogEntry child = entry;
                while (child.parent() != null && byId.containsKey(child.parent()) && seen.add(child.parent())) {
                    String reason = "needed by " + child.id();
                    List<String> parentReasons = reasons.get(child.parent());
                    if (!parentReasons.contains(reason)) {
                        parentReasons.add(reason);
                    }
                    child = byId.get(child.parent());
                }
            }
        }

        private static RetentionDecision decision(CatalogEntry entry, List<String> reasons) {
            if (!reasons.isEmpty()) {
                return new RetentionDecision(entry, true, reasons);
            }
            boolean bad = entry.verification() != null && !entry.verification().good();
            return new RetentionDecision(
                    entry,
                    false,
                    List.of(bad ? "it is corrupt: " + entry.verification().problem() : "no retention rule matches"));
        }
    }
}
