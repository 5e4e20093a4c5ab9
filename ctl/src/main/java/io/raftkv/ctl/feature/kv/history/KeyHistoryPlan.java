package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.TimeCoverage;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Selects from the catalog the sequence of logs that covers a cluster's history with the least data to read.
 *
 * <p>A log is replayed on top of a state, so each part begins with a full backup or a node's oldest state. The first
 * part starts from the latest possible full backup. A live node's log has no gaps, but can only be fetched up to the
 * present, so it replaces the later backups only if they leave a gap or are larger.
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

    /** Returns whether the catalog's chains lead from the position into the node's log without a gap. */
    boolean continuesToLiveLog(KeyHistoryPosition position) {
        List<BackupChain> chains = new ArrayList<>(chains(position.epoch()));
        chains.sort(Comparator.comparingLong(KeyHistoryPlan::firstIndex));
        long reached = position.index();
        for (BackupChain chain : chains) {
            if (firstIndex(chain) <= reached) {
                reached = Math.max(reached, lastIndex(chain));
            }
        }
        return liveWal.isPresent()
                && liveWal.get().epoch() == position.epoch()
                && liveWal.get().firstIndex() <= reached;
    }

    KeyHistoryPlan without(CatalogEntry corrupt) {
        List<CatalogEntry> others =
                entries.stream().filter(entry -> !entry.equals(corrupt)).toList();
        return new KeyHistoryPlan(others, liveWal, since, afterIndex, until);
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
                ? firstIndex(chain) <= afterIndex.getAsLong()
                : beginMillis(chain) <= since.toEpochMilli();
    }

    private Optional<KeyHistorySegment> planEpoch(long epoch, Optional<KeyHistoryPosition> position) {
        Optional<LiveWalRange> log = liveWal.filter(each -> each.epoch() == epoch);
        List<BackupChain> candidates = chains(epoch).stream()
                .filter(chain -> position.isEmpty()
                        || chain.end().last().index() > position.get().index()
                        || continuesChain(log, chain))
                .filter(chain -> beginMillis(chain) <= until.toEpochMilli())
                .toList();
        List<BackupChain> covering = candidates.stream()
                .filter(chain -> position.isPresent()
                        ? firstIndex(chain) <= position.get().index()
                        : beginsBeforeRange(chain))
                .toList();
        List<BackupChain> starts = covering.isEmpty() ? earliest(candidates) : covering;
        Optional<BackupChain> best = furthest(starts, log);
        boolean whole = log.filter(each -> each.firstIndex() == 1).isPresent();
        boolean preferLiveLog = best.isEmpty()
                || whole
                        && (covering.isEmpty()
                                || coveredIndex(best.get(), log) < TO_THE_END
                                || isLarger(best.get(), log.get()));
        if (log.isPresent() && preferLiveLog) {
            return Optional.of(new KeyHistorySegment(epoch, List.of(), true, true));
        }
        Optional<BackupChain> withoutLog = furthest(starts, Optional.empty())
                .filter(chain -> log.isPresent() && firstIndex(chain) >= firstIndex(best.orElseThrow()))
                .filter(chain -> coversRangeEnd(chain) || hasCheaperSuccessors(chain, candidates, log.get()))
                .filter(chain ->
                        position.isEmpty() || lastIndex(chain) > position.get().index());
        // Timestamps that go back can only be detected within one log.
        if (withoutLog.isPresent() && starts.stream().noneMatch(KeyHistoryPlan::hasWrongClock)) {
            return withoutLog.map(
                    chain -> new KeyHistorySegment(epoch, chain.archives(), false, coversRangeEnd(chain)));
        }
        return best.map(chain -> new KeyHistorySegment(
                epoch,
                chain.archives(),
                !coversRangeEnd(chain) && continuesChain(log, chain),
                coveredIndex(chain, log) == TO_THE_END));
    }

    /** Returns the chain that reaches furthest. Among equals, the latest snapshot leaves the least to replay. */
    private Optional<BackupChain> furthest(List<BackupChain> chains, Optional<LiveWalRange> log) {
        return chains.stream()
                .max(Comparator.comparingLong((BackupChain chain) -> coveredIndex(chain, log))
                        // A time cannot be located after a snapshot that is dated in the future.
                        .thenComparing(chain ->
                                afterIndex.isPresent() || !chain.period().hasFutureSnapshot())
                        .thenComparingLong(KeyHistoryPlan::firstIndex)
                        // Reading an archive is cheaper than making a node export the same entries.
                        .thenComparingLong(chain -> coversRangeEnd(chain) ? TO_THE_END : lastIndex(chain))
                        .thenComparing(BackupChain::sizeBytes, Comparator.reverseOrder()));
    }

    /** Returns whether another chain continues this chain, and the later full backups are smaller than the node's log. */
    private static boolean hasCheaperSuccessors(BackupChain chain, List<BackupChain> all, LiveWalRange log) {
        List<BackupChain> later =
                all.stream().filter(next -> lastIndex(next) > lastIndex(chain)).toList();
        long fullBackupBytes = later.stream()
                .map(BackupChain::first)
                .distinct()
                .mapToLong(CatalogEntry::sizeBytes)
                .sum();
        return later.stream().anyMatch(next -> firstIndex(next) <= lastIndex(chain))
                && fullBackupBytes < log.sizeBytes();
    }

    private static boolean hasWrongClock(BackupChain chain) {
        TimeCoverage period = chain.period();
        return period.hasFutureSnapshot()
                || period.fault().isPresent()
                || TimeCoverage.isAhead(period.toMillis(), System.currentTimeMillis());
    }

    private static long firstIndex(BackupChain chain) {
        return chain.first().snapshot().index();
    }

    private static long lastIndex(BackupChain chain) {
        return chain.end().last().index();
    }

    private List<BackupChain> chains(long epoch) {
        List<CatalogEntry> own =
                entries.stream().filter(entry -> entry.epoch() == epoch).toList();
        BackupChainResolver chains = BackupChainResolver.of(own);
        return own.stream().flatMap(entry -> chains.chain(entry.id()).stream()).toList();
    }

    private static List<BackupChain> earliest(List<BackupChain> chains) {
        long first = chains.stream().mapToLong(KeyHistoryPlan::firstIndex).min().orElse(0);
        return chains.stream().filter(chain -> firstIndex(chain) == first).toList();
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
