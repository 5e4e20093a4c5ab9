package io.raftkv.ctl.service.repository;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The chain that the next incremental backup extends: the newest chain of the cluster's branch, if it is verified.
 *
 * @param chain empty if a full backup is required
 * @param reason the reason why a full backup is required; empty otherwise
 * @param branch the backups of the cluster's branch
 */
public record ParentBackupSelection(Optional<BackupChain> chain, String reason, List<CatalogEntry> branch) {
    public static final String FORKED =
            "the cluster's history has diverged from its last backup, for example because a data directory was reverted";

    /**
     * Selects the chain regardless of its age and length. A backup with an unconfirmed tail is never extended.
     *
     * @param entries the entries whose archives exist
     * @param live the cluster's current state
     */
    public static ParentBackupSelection of(List<CatalogEntry> entries, HistoryPoint live) {
        BranchTree tree = BranchTree.of(
                entries.stream().filter(entry -> !entry.hasUnconfirmedTail()).toList(), List.of());
        Optional<BackupBranch> branch = tree.branchesAt(live).stream().findFirst();
        if (branch.isEmpty()) {
            return none(noBranchReason(tree.branches(live.clusterId()), entries, live), List.of());
        }
        List<CatalogEntry> own = branch.get().entries();
        BackupChainResolver chains = BackupChainResolver.of(entries);
        String newest = branch.get().tip().id();
        Optional<BackupChain> chain = chains.chain(newest);
        return chains.problem(newest)
                .or(() -> chain.flatMap(BackupChain::firstUnverified).map(entry -> entry.id() + " is not verified"))
                .map(problem -> none(problem, own))
                .orElseGet(() -> new ParentBackupSelection(chain, "", own));
    }

    /** Returns this selection, or requires a full backup if the chain has reached the limit. */
    public ParentBackupSelection within(BackupChainLimit limit, Instant now) {
        return chain.flatMap(selected -> limit.fullBackupReason(selected, now))
                .map(reached -> none(reached, branch))
                .orElse(this);
    }

    public Optional<CatalogEntry> parent() {
        return chain.map(BackupChain::end);
    }

    /** Returns the cause of the gap before the full backup, if the catalog would not show it. */
    public Optional<String> gapCause() {
        return Optional.of(reason).filter(FORKED::equals);
    }

    private static String noBranchReason(List<BackupBranch> branches, List<CatalogEntry> entries, HistoryPoint live) {
        if (branches.isEmpty()) {
            return entries.stream().anyMatch(entry -> entry.clusterId().equals(live.clusterId()))
                    ? "an offline backup cannot be extended"
                    : "there is no backup of this cluster yet";
        }
        return branches.stream().allMatch(branch -> branch.epoch() < live.epoch())
                ? "the cluster has started a new epoch since its last backup"
                : FORKED;
    }

    private static ParentBackupSelection none(String reason, List<CatalogEntry> branch) {
        return new ParentBackupSelection(Optional.empty(), reason, branch);
    }
}
