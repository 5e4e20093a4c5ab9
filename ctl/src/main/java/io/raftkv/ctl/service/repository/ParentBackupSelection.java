package io.raftkv.ctl.service.repository;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parent for the next incremental backup: the newest backup of the same cluster and epoch, if its whole chain is
 * verified.
 *
 * @param parent empty if a full backup is required
 * @param reason the reason why a full backup is required; empty otherwise
 */
public record ParentBackupSelection(Optional<CatalogEntry> parent, String reason) {

    /**
     * Selects the parent.
     *
     * @param entries the entries whose archives exist
     * @param epoch the cluster's current epoch
     */
    public static ParentBackupSelection of(
            List<CatalogEntry> entries, String clusterId, long epoch, BackupChainLimit limit, Instant now) {
        return of(entries, clusterId, epoch, chain -> limit.fullBackupReason(chain, now));
    }

    /** Selects the parent regardless of its chain's age and length. */
    public static ParentBackupSelection unlimited(List<CatalogEntry> entries, String clusterId, long epoch) {
        return of(entries, clusterId, epoch, chain -> Optional.empty());
    }

    private static ParentBackupSelection of(
            List<CatalogEntry> entries,
            String clusterId,
            long epoch,
            Function<BackupChain, Optional<String>> fullBackupReason) {
        List<CatalogEntry> own = entries.stream()
                .filter(entry -> entry.clusterId().equals(clusterId))
                .toList();
        if (own.isEmpty()) {
            return none("there is no backup of this cluster yet");
        }
        Optional<CatalogEntry> newest =
                own.stream().filter(entry -> entry.epoch() == epoch).max(CatalogEntry.BY_LOG_POSITION);
        if (newest.isEmpty()) {
            return none("the cluster has started a new epoch since its last backup");
        }
        BackupChainResolver chains = BackupChainResolver.of(own);
        Optional<BackupChain> chain = chains.chain(newest.get().id());
        if (chain.isEmpty()) {
            return none(chains.problem(newest.get().id()).orElse("the chain of the last backup is broken"));
        }
        Optional<CatalogEntry> unverified = chain.get().firstUnverified();
        if (unverified.isPresent()) {
            return none(unverified.get().id() + " is not verified");
        }
        Optional<String> reached = fullBackupReason.apply(chain.get());
        return reached.isPresent() ? none(reached.get()) : new ParentBackupSelection(newest, "");
    }

    private static ParentBackupSelection none(String reason) {
        return new ParentBackupSelection(Optional.empty(), reason);
    }
}
