package io.raftkv.ctl.service.repository;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Which backup the next one can continue: the newest of the same cluster and epoch, when all of its chain is sound.
 *
 * @param parent empty when the next one has to stand alone
 * @param reason why it has to, in words; empty when it can continue
 */
public record ParentBackupSelection(Optional<CatalogEntry> parent, String reason) {

    /**
     * @param entries whose archives are there
     * @param epoch of the cluster now
     */
    public static ParentBackupSelection of(
            List<CatalogEntry> entries, String clusterId, long epoch, BackupChainLimit limit, Instant now) {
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
        BackupChains chains = BackupChains.of(own);
        Optional<BackupChain> chain = chains.chain(newest.get().id());
        if (chain.isEmpty()) {
            return none(chains.problem(newest.get().id()).orElse("the chain of the last backup is broken"));
        }
        Optional<CatalogEntry> unverified = chain.get().firstUnverified();
        if (unverified.isPresent()) {
            return none(unverified.get().id() + " is not verified");
        }
        Optional<String> reached = limit.fullBackupReason(chain.get(), now);
        return reached.isPresent() ? none(reached.get()) : new ParentBackupSelection(newest, "");
    }

    private static ParentBackupSelection none(String reason) {
        return new ParentBackupSelection(Optional.empty(), reason);
    }
}
