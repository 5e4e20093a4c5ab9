package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides from the catalog which backups to keep and why, separately for each {@link BackupHistory}.
 *
 * <p>Regardless of the policy, it keeps the newest backup with a fully verified chain, all backups of a history
 * without such a backup, and the ancestors of kept or in-progress backups. A backup that is corrupt, or depends on
 * a corrupt or missing backup, does not count toward any rule. Missing or unreadable archives may become available
 * again, so their entries and descendants are kept until that is resolved.
 *
 * <p>Archives from continuous backup are kept back to the start of the oldest period of the last, hourly or daily rule.
 * Extra full backups never shorten that period, and final backups count toward no rule.
 *
 * <p>A backup of {@linkplain CatalogEntry#hasUnknownPurpose unknown purpose} could have changed the decision on any older
 * backup. It is therefore kept with all older backups for as long as any of them is kept.
 */
final class RetentionEvaluator {
    /** Bounds the repository's growth while continuous backup can create nothing but full backups. */
    private static final int FULL_BACKUPS_PER_GAP = 5;

    private RetentionEvaluator() {}

    /**
     * Returns the histories to which the policy applies. The running cluster only adds a history, and never retires
     * another, because it may be a rehearsal copy.
     */
    static List<BackupHistory> histories(BranchTree tree, Optional<HistoryPoint> live) {
        return Stream.concat(tree.histories().stream(), live.map(tree::historyAt).stream())
                .filter(history -> history.tip().isPresent())
                .distinct()
                .toList();
    }

    /** Returns the reason to keep each backup that is, or may be, a recent final backup. */
    static Map<String, String> finalBackups(List<CatalogEntry> entries, Instant now) {
        Map<String, String> pinned = new HashMap<>();
        for (CatalogEntry entry : entries) {
            Instant until = Instant.ofEpochMilli(entry.createdMillis()).plus(CatalogEntry.FINAL_BACKUP_RETENTION);
            if (now.isBefore(until)
                    && (entry.undoesRestore() || (entry.hasUnknownPurpose() && entry.parent() == null))) {
                pinned.put(
                        entry.id(),
                        (entry.undoesRestore() ? "the" : "possibly the") + " final backup before a restore, kept until "
                                + until);
            }
        }
        return pinned;
    }

    /**
     * Applies the policy.
     *
     * @param present the entries whose archives exist
     * @param histories the result of {@link #histories}
     * @param pinned the IDs to keep regardless of the policy, with the reason for each
     * @return a decision for each entry, newest first
     */
    static List<RetentionDecision> evaluate(
            List<CatalogEntry> entries,
            List<CatalogEntry> present,
            List<BackupHistory> histories,
            BackupRetentionPolicy policy,
            Map<String, String> pinned) {
        Map<String, List<String>> reasons = new HashMap<>();
        entries.forEach(entry -> reasons.put(entry.id(), new ArrayList<>()));
        BackupChainResolver chains = BackupChainResolver.of(present);
        Set<String> superseded = superseded(present, histories, MergePolicy.GRACE_PERIOD);
        List<CatalogEntry> counted =
                present.stream().filter(entry -> !entry.undoesRestore()).toList();
        sequences(histories, counted).forEach(each -> evaluateHistory(each, chains, superseded, policy, reasons));
        keepForks(histories, reasons);
        pinned.forEach(
                (id, reason) -> reasons.getOrDefault(id, new ArrayList<>()).add(reason));
        keepUnavailable(entries, present, reasons);
        keepAncestors(entries, reasons);
        histories.forEach(history -> keepAroundUnknownPurposes(history.filter(entries), chains, reasons));
        keepChainEnds(present, reasons);
        return newestFirst(entries).stream()
                .map(entry -> decision(entry, reasons.get(entry.id())))
                .toList();
    }

    /**
     * Returns the sequences to which the rules apply, each newest first. A history also counts without its unconfirmed
     * backups, which must not displace a confirmed one. An overwritten backup expires by its age among its cluster's.
     */
    private static Stream<List<CatalogEntry>> sequences(List<BackupHistory> histories, List<CatalogEntry> counted) {
        List<CatalogEntry> confirmed =
                counted.stream().filter(entry -> !entry.hasUnconfirmedTail()).toList();
        Stream<List<CatalogEntry>> byAge = counted.stream()
                .filter(entry -> histories.stream().noneMatch(history -> history.contains(entry)))
                .map(overwritten -> newestFirst(counted).stream()
                        .filter(entry -> entry.clusterId().equals(overwritten.clusterId()))
                        .toList());
        return Stream.concat(
                histories.stream().flatMap(history -> Stream.of(history.filter(counted), history.filter(confirmed))),
                byAge);
    }

    /**
     * Keeps everything except the archives that merges have superseded. The parameters are those of {@link #evaluate}.
     */
    static List<RetentionDecision> evaluateMerges(
            List<CatalogEntry> entries,
            List<CatalogEntry> present,
            List<BackupHistory> histories,
            Duration gracePeriod,
            Map<String, String> pinned) {
        return evaluateDeletion(entries, superseded(present, histories, gracePeriod), pinned);
    }

    /** Keeps everything except the given backups, and those too if they are pinned or a kept backup needs them. */
    static List<RetentionDecision> evaluateDeletion(
            List<CatalogEntry> entries, Set<String> ids, Map<String, String> pinned) {
        Map<String, List<String>> reasons = new HashMap<>();
        entries.forEach(entry -> reasons.put(
                entry.id(), new ArrayList<>(ids.contains(entry.id()) ? List.of() : List.of("not selected"))));
        pinned.forEach(
                (id, reason) -> reasons.getOrDefault(id, new ArrayList<>()).add(reason));
        keepAncestors(entries, reasons);
        return newestFirst(entries).stream()
                .map(entry -> decision(entry, reasons.get(entry.id())))
                .toList();
    }

    /** Returns the IDs of the archives that merges have superseded on every branch that contains them. */
    private static Set<String> superseded(
            List<CatalogEntry> present, List<BackupHistory> histories, Duration gracePeriod) {
        Map<String, Boolean> everywhere = new HashMap<>();
        histories.stream()
                .flatMap(history -> history.branches().stream())
                .distinct()
                .forEach(branch -> {
                    List<CatalogEntry> own =
                            present.stream().filter(branch::contains).toList();
                    Set<String> merged = MergePolicy.superseded(own, gracePeriod);
                    own.forEach(
                            entry -> everywhere.merge(entry.id(), merged.contains(entry.id()), Boolean::logicalAnd));
                });
        return everywhere.keySet().stream().filter(everywhere::get).collect(Collectors.toSet());
    }

    /**
     * Keeps the newest backup that shows that two histories differ, which is normally the tip. Without it, one history
     * could pass for the continuation of the other.
     */
    private static void keepForks(List<BackupHistory> histories, Map<String, List<String>> reasons) {
        for (BackupHistory history : histories) {
            for (BackupHistory other : histories) {
                CatalogEntry otherTip = other.tip().orElseThrow();
                history.branches().get(0).entries().stream()
                        .filter(entry -> entry.clusterId().equals(otherTip.clusterId())
                                && !history.contains(otherTip)
                                && !entry.sharesLogWith(otherTip))
                        .findFirst()
                        .ifPresent(entry -> reasons.get(entry.id()).add("no other branch has replaced its branch"));
            }
        }
    }

    /** Keeps all or none of the backups up to the newest one that depends on a backup of unknown purpose. */
    private static void keepAroundUnknownPurposes(
            List<CatalogEntry> newestFirst, BackupChainResolver chains, Map<String, List<String>> reasons) {
        List<List<String>> uncertain = newestFirst.stream()
                .dropWhile(entry -> !dependsOnUnknownPurpose(chains, entry))
                .map(entry -> reasons.get(entry.id()))
                .toList();
        if (uncertain.stream().anyMatch(own -> !own.isEmpty())) {
            uncertain.stream()
                    .filter(List::isEmpty)
                    .forEach(
                            own -> own.add(
                                    "the catalog was rebuilt without its records, and newer backups do not satisfy every rule yet"));
        }
    }

    private static boolean dependsOnUnknownPurpose(BackupChainResolver chains, CatalogEntry entry) {
        return chains.chain(entry.id()).map(BackupChain::archives).orElse(List.of(entry)).stream()
                .anyMatch(CatalogEntry::hasUnknownPurpose);
    }

    private static boolean mayBeContinuous(CatalogEntry entry) {
        return entry.mergeLevel() != null || entry.hasUnknownPurpose();
    }

    /**
     * Keeps the archive that links a kept backup to the next kept full backup, so that pruning opens no gap between
     * them.
     */
    private static void keepChainEnds(List<CatalogEntry> present, Map<String, List<String>> reasons) {
        Predicate<String> kept = id -> !reasons.getOrDefault(id, List.of()).isEmpty();
        List<CatalogEntry> fulls = present.stream()
                .filter(entry -> entry.parent() == null && kept.test(entry.id()))
                .toList();
        for (CatalogEntry entry : present) {
            if (entry.isVerified()
                    && !kept.test(entry.id())
                    && entry.parentId().filter(kept).isPresent()) {
                fulls.stream()
                        .filter(full -> full.sharesLogWith(entry)
                                && entry.snapshot().index() < full.snapshot().index()
                                && full.snapshot().index() <= entry.last().index())
                        .findFirst()
                        .ifPresent(full -> reasons.get(entry.id()).add("closes the gap before " + full.id()));
            }
        }
    }

    private static List<CatalogEntry> newestFirst(List<CatalogEntry> entries) {
        return entries.stream()
                .sorted(Comparator.comparingLong(CatalogEntry::createdMillis)
                        .thenComparing(CatalogEntry::backupId)
                        .reversed())
                .toList();
    }

    private static void evaluateHistory(
            List<CatalogEntry> newestFirst,
            BackupChainResolver chains,
            Set<String> superseded,
            BackupRetentionPolicy policy,
            Map<String, List<String>> reasons) {
        CatalogEntry verified = newestFirst.stream()
                .filter(entry -> isVerified(chains, entry) && !dependsOnUnknownPurpose(chains, entry))
                .findFirst()
                .orElse(null);
        if (verified == null) {
            String reason = newestFirst.stream().anyMatch(entry -> isVerified(chains, entry))
                    ? "its branch has had no full backup since the catalog was rebuilt"
                    : "no backup of its branch is verified";
            newestFirst.forEach(entry -> reasons.get(entry.id()).add(reason));
            return;
        }
        reasons.get(verified.id()).add("the newest verified backup");

        List<CatalogEntry> candidates = newestFirst.stream()
                .filter(entry -> isUsable(chains, entry) && !superseded.contains(entry.id()))
                .toList();
        int windowStart = -1;
        for (BackupRetentionPolicy.Rule rule : BackupRetentionPolicy.Rule.values()) {
            Set<String> buckets = new HashSet<>();
            for (int at = 0; at < candidates.size(); at++) {
                CatalogEntry entry = candidates.get(at);
                if (rule.counts(entry) && buckets.size() < policy.count(rule) && buckets.add(rule.bucket(entry))) {
                    String bucket = rule == BackupRetentionPolicy.Rule.LAST ? "" : " " + rule.bucket(entry);
                    reasons.get(entry.id()).add(rule.label() + bucket);
                }
                if (rule.keepsWindow() && buckets.contains(rule.bucket(entry))) {
                    windowStart = Math.max(windowStart, at);
                }
            }
        }
        keepRecoveryWindow(candidates.subList(0, windowStart + 1), reasons);
        keepChainsBeforeExtraFullBackups(candidates, chains, reasons);
    }

    /**
     * Keeps the archives of continuous backup, and each branch's last other backup. A manual backup that was taken just before
     * a restore can have writes that continuous backup never received.
     */
    private static void keepRecoveryWindow(List<CatalogEntry> newestFirst, Map<String, List<String>> reasons) {
        if (newestFirst.stream().noneMatch(RetentionEvaluator::mayBeContinuous)) {
            return;
        }
        List<CatalogEntry> lastOfBranch = new ArrayList<>();
        for (CatalogEntry entry : newestFirst) {
            if (mayBeContinuous(entry)) {
                reasons.get(entry.id()).add("in the recovery window");
            } else if (lastOfBranch.stream().noneMatch(entry::sharesLogWith)) {
                lastOfBranch.add(entry);
                reasons.get(entry.id()).add("in the recovery window");
            }
        }
        keepFullBackupsInGaps(newestFirst, reasons);
    }

    /** Keeps the first full backups after a chain has broken, because no other backup may have their data. */
    private static void keepFullBackupsInGaps(List<CatalogEntry> newestFirst, Map<String, List<String>> reasons) {
        int remaining = 0;
        for (int at = newestFirst.size() - 1; at >= 0; at--) {
            CatalogEntry entry = newestFirst.get(at);
            if (mayBeContinuous(entry)) {
                remaining = FULL_BACKUPS_PER_GAP;
            } else if (entry.fullReason() != null && remaining > 0) {
                remaining--;
                reasons.get(entry.id()).add("in the recovery window");
            }
        }
    }

    /** Keeps the backups that would be the ancestors of a kept backup if there were no extra full backups. */
    private static void keepChainsBeforeExtraFullBackups(
            List<CatalogEntry> newestFirst, BackupChainResolver chains, Map<String, List<String>> reasons) {
        Map<BackupId, String> keptExtras = new HashMap<>();
        for (CatalogEntry entry : newestFirst) {
            BackupChain chain = chains.chain(entry.id()).orElseThrow();
            List<String> own = reasons.get(entry.id());
            String extra = keptExtras.get(chain.regularFullBackup());
            if (own.isEmpty() && extra != null) {
                own.add("in the recovery window of " + extra);
            } else if (!own.isEmpty() && chain.first().extraAfter() != null) {
                keptExtras.put(chain.regularFullBackup(), entry.id());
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
        unavailable.forEach(id -> reasons.get(id).add("its archive is missing or has changed: raftkvctl repo check"));
        for (CatalogEntry entry : present) {
            if (hasTransientFailure(entry)) {
                reasons.get(entry.id())
                        .add("it could not be read, possibly because of a temporary error: "
                                + command("raftkvctl backup verify %s", entry.id()));
                unavailable.add(entry.id());
            }
        }
        boolean grown = true;
        while (grown) {
            grown = false;
            for (CatalogEntry entry : entries) {
                if (unavailable.contains(entry.parent()) && unavailable.add(entry.id())) {
                    reasons.get(entry.id()).add("depends on " + entry.parent() + ", which may become available again");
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
            return new RetentionDecision(
                    entry, true, reasons.stream().distinct().toList());
        }
        boolean bad = entry.verification() != null && !entry.verification().good();
        return new RetentionDecision(
                entry,
                false,
                List.of(bad ? "it is corrupt: " + entry.verification().problem() : "no retention rule matches"));
    }
}
