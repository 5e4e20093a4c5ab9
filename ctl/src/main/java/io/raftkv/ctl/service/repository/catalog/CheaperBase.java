package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestoreTarget;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A full backup that replaces the beginning of another chain, such as a manual backup that was taken during continuous backup.
 *
 * @param rest the chain's incremental backups that reach beyond {@code full}; the first may overlap it
 */
public record CheaperBase(CatalogEntry full, List<CatalogEntry> rest) {
    /** Replaying a byte of log takes about this many times as long as unpacking and hashing a byte of a snapshot. */
    private static final int REPLAY_COST = 3;

    /**
     * Finds the cheapest full backup that is proven to be in the chain's history and does not end after the target.
     *
     * @return empty if the chain's own full backup is the cheapest
     */
    public static Optional<CheaperBase> find(BackupChain chain, RestoreTarget target, List<CatalogEntry> available) {
        long ownCost = new CheaperBase(chain.first(), chain.incrementals()).cost();
        return available.stream()
                .filter(full -> full.parent() == null
                        && full.isVerified()
                        && (full.keyId() == null) == (chain.first().keyId() == null))
                .filter(full ->
                        !target.isPassedBy(full.last().index(), full.lastStampMillis()) && isInHistory(full, chain))
                .map(full -> new CheaperBase(
                        full,
                        chain.incrementals().stream()
                                .filter(entry ->
                                        entry.last().index() > full.last().index())
                                .toList()))
                .filter(base -> base.cost() < ownCost)
                .min(Comparator.comparingLong(CheaperBase::cost));
    }

    /** Requires a matching fingerprint. Sharing a branch is not enough, because that only means that no evidence differs. */
    private static boolean isInHistory(CatalogEntry full, BackupChain chain) {
        HistoryPoint point = full.end();
        return chain.first().end().leadsTo(point)
                && chain.incrementals().stream()
                        .filter(entry -> entry.last().index() >= full.last().index())
                        .findFirst()
                        .map(CatalogEntry::end)
                        .filter(next -> point.leadsTo(next)
                                && point.lineage().sharesStartOf(full.last().term(), next.lineage()))
                        .isPresent();
    }

    public List<CatalogEntry> archives() {
        return Stream.concat(Stream.of(full), rest.stream()).toList();
    }

    private long cost() {
        return full.contentBytes() + rest.stream().mapToLong(this::costOf).sum();
    }

    /** An overlapping archive is read once more, but only its entries after the full backup are replayed. */
    private long costOf(CatalogEntry incremental) {
        long bytes = incremental.contentBytes();
        long entries = incremental.last().index() - incremental.snapshot().index();
        long replayed = incremental.last().index() - full.last().index();
        return replayed >= entries
                ? REPLAY_COST * bytes
                : bytes + (long) ((double) REPLAY_COST * bytes * replayed / entries);
    }
}
