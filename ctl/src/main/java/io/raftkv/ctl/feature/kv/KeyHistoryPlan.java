package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.BackupChainResolver;
import io.raftkv.ctl.service.repository.CatalogEntry;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Selects from the catalog the sequence of logs that covers a cluster's history with the least data to read.
 *
 * <p>A log is replayed on top of a state, so each part begins with a full backup or a node's oldest state. Once a live
 * node's log continues from the end of an archive, it replaces all later backups, because it has no gaps.
 *
 * @param entries one cluster's catalog entries whose archives are readable
 * @param liveWal the log that a live node still retains
 * @param afterIndex an index of the latest epoch that replaces {@code since}
 */
record KeyHistoryPlan(
        List<CatalogEntry> entries,
        Optional<LiveWalRange> liveWal,
        Instant since,
        OptionalLong afterIndex,
        Instant until) {
    private static final long TO_THE_END = Long.MAX_VALUE;

    /** Returns the next segment to read, or empty if no more history is available. */
    Optional<KeyHistorySegment> next(Optional<KeyHistoryPosition> position) {
        if (position.filter(end -> end.reaches(until)).isPresent()) {
            return Optional.empty();
        }
        for (long epoch : epochs()) {
            boolean over = position.isPresent() ? epoch < position.get().epoch() : endsBeforeRange(epoch);
            if (!over && !epochStart(epoch).isAfter(until)) {
                Optional<KeyHistorySegment> part = planEpoch(epoch, position.filter(end -> end.epoch() == epoch));
                if (part.isPresent()) {
                    return part;
                }
            }
        }
        return Optional.empty();
    }

    KeyHistoryPlan without(CatalogEntry corrupt) {
        List<CatalogEntry> others =
                entries.stream().filter(entry -> !entry.equals(corrupt)).toList();
        return new KeyHistoryPlan(others, liveWal, since, afterIndex, until);
    }

    /** Returns a plan for a node that can provide only its current state, so that its log must follow a backup. */
    KeyHistoryPlan withoutOlderStates() {
        Optional<LiveWalRange> log = liveWal.map(
                whole -> new LiveWalRange(whole.epoch(), Math.max(whole.firstIndex(), 2), whole.sizeBytes()));
        return new KeyHistoryPlan(entries, log, since, afterIndex, until);
    }

    KeyHistoryPlan withoutLiveLog() {
        return new KeyHistoryPlan(entries, Optional.empty(), since, afterIndex, until);
    }

    /**
     * Returns an epoch's start time. An epoch's number is the Unix second in which it began, except that a cluster's
     * first epoch is 1.
     */
    static Instant epochStart(long epoch) {
        return Instant.ofEpochSecond(epoch);
    }

    private NavigableSet<Long> epochs() {
        NavigableSet<Long> epochs = new TreeSet<>();
        entries.forEach(entry -> epochs.add(entry.epoch()));
        liveWal.ifPresent(log -> epochs.add(log.epoch()));
        return epochs;
    }

    private boolean endsBeforeRange(long epoch) {
        Long next = epochs().higher(epoch);
        return next != null && (afterIndex.isPresent() || !epochStart(next).isAfter(since));
    }

    private boolean beginsBeforeRange(BackupChain chain) {
        return afterIndex.isPresent()
                ? chain.firstPoint().index() <= afterIndex.getAsLong()
                : beginMillis(chain) <= since.toEpochMilli();
    }

    private Optional<KeyHistorySegment> planEpoch(long epoch, Optional<KeyHistoryPosition> position) {
        Optional<LiveWalRange> log = liveWal.filter(each -> each.epoch() == epoch);
        List<BackupChain> candidates = chains(epoch).stream()
                .filter(chain -> position.isEmpty()
                        || chain.end().last().index() > position.get().index())
                .filter(chain -> beginMillis(chain) <= until.toEpochMilli())
                .toList();
        List<BackupChain> covering = candidates.stream()
                .filter(chain -> position.isPresent()
                        ? chain.firstPoint().index() <= position.get().index()
                        : beginsBeforeRange(chain))
                .toList();
        Optional<BackupChain> best = (covering.isEmpty() ? earliest(candidates) : covering)
                .stream()
                        .max(Comparator.comparingLong((BackupChain chain) -> coveredIndex(chain, log))
                                .thenComparing(BackupChain::sizeBytes, Comparator.reverseOrder()));
        boolean whole = log.filter(each -> each.firstIndex() == 1).isPresent();
        boolean preferLiveLog = best.isEmpty()
                || whole
                        && (covering.isEmpty()
                                || coveredIndex(best.get(), log) < TO_THE_END
                                || isLarger(best.get(), log.get()));
        if (log.isPresent() && preferLiveLog) {
            return Optional.of(new KeyHistorySegment(epoch, List.of(), true, true));
        }
        return best.map(chain -> new KeyHistorySegment(
                epoch,
                chain.archives(),
                !coversRangeEnd(chain) && continuesChain(log, chain),
                coveredIndex(chain, log) == TO_THE_END));
    }

    private List<BackupChain> chains(long epoch) {
        List<CatalogEntry> own =
                entries.stream().filter(entry -> entry.epoch() == epoch).toList();
        BackupChainResolver chains = BackupChainResolver.of(own);
        return own.stream().flatMap(entry -> chains.chain(entry.id()).stream()).toList();
    }

    private static List<BackupChain> earliest(List<BackupChain> chains) {
        long first = chains.stream()
                .mapToLong(chain -> chain.firstPoint().index())
                .min()
                .orElse(0);
        return chains.stream()
                .filter(chain -> chain.firstPoint().index() == first)
                .toList();
    }

    private long coveredIndex(BackupChain chain, Optional<LiveWalRange> log) {
        return coversRangeEnd(chain) || continuesChain(log, chain)
                ? TO_THE_END
                : chain.end().last().index();
    }

    private boolean coversRangeEnd(BackupChain chain) {
        CatalogEntry end = chain.end();
        return new KeyHistoryPosition(end.epoch(), end.last().index(), end.lastStampMillis()).reaches(until)
                && chain.period().toMillis() >= until.toEpochMilli();
    }

    /**
     * Returns whether the log continues the chain. The log must contain the chain's last entry, to verify that both
     * have the same history.
     */
    private static boolean continuesChain(Optional<LiveWalRange> log, BackupChain chain) {
        return log.filter(each -> each.firstIndex() <= chain.end().last().index())
                .isPresent();
    }

    private static boolean isLarger(BackupChain chain, LiveWalRange log) {
        return chain.sizeBytes() >= log.sizeBytes();
    }

    /** Returns the chain's start time, with a fallback for old catalog entries that lack the snapshot's time. */
    private static long beginMillis(BackupChain chain) {
        Long begin = chain.firstPoint().stampMillis();
        return begin == null ? chain.first().lastStampMillis() : begin;
    }
}
