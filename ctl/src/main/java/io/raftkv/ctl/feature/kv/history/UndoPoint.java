package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.PointNotCoveredException;
import java.util.List;
import java.util.Optional;

/** The log entry before a change. Unlike a time, it does not depend on any clock. */
record UndoPoint(long epoch, long index) {
    /**
     * Returns the options that make {@code restore keys} select this point, or empty if it cannot be restored.
     *
     * @param backups the cluster's available backups
     * @param liveEpoch the running cluster's epoch, whose newer changes {@code restore keys} backs up first
     */
    Optional<List<String>> options(List<CatalogEntry> backups, Optional<Long> liveEpoch) {
        List<CatalogEntry> own =
                backups.stream().filter(entry -> entry.epoch() == epoch).toList();
        // Other epochs reuse the index. The full backup is named because merges delete incremental backups.
        return chain(BackupChainResolver.of(own), liveEpoch)
                .map(chain -> own.size() == backups.size()
                        ? List.of("--to-index", Long.toString(index))
                        : List.of(
                                "--to-index",
                                Long.toString(index),
                                "--backup",
                                chain.first().id()));
    }

    private Optional<BackupChain> chain(BackupChainResolver chains, Optional<Long> liveEpoch) {
        try {
            return Optional.of(
                    chains.choose(new RestoreTarget.AtIndex(index), "").chain());
        } catch (PointNotCoveredException e) {
            return e.before()
                    .filter(last -> e.isAfterLastBackup() && liveEpoch.equals(Optional.of(epoch)))
                    .flatMap(last -> chains.chain(last.backup()));
        }
    }
}
