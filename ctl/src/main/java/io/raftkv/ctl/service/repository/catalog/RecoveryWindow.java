package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The moments to which one cluster can be restored. A moment counts only if every archive that it needs has the
 * recorded size and passed its last verification.
 *
 * @param ranges the restorable periods, oldest first
 */
public record RecoveryWindow(String clusterId, List<RecoveryRange> ranges) {
    /** The cause of the gaps that a schedule of full backups or a retention policy leaves by design. */
    public static final String NO_INCREMENTALS = "no incremental backups were taken, or they were pruned or deleted";

    /**
     * Computes the window of one history of a cluster. Final backups are omitted, because they expire on their own schedule.
     *
     * @param present the entries whose archives exist
     */
    public static RecoveryWindow of(String clusterId, BackupHistory history, List<CatalogEntry> present) {
        List<CatalogEntry> entries = history.branches().stream()
                .flatMap(branch -> branch.entries().stream())
                .filter(entry -> !entry.undoesRestore())
                .toList();
        BackupChainResolver chains = BackupChainResolver.of(present, history);
        Deque<RecoveryRange> ranges = new ArrayDeque<>();
        for (BackupChain chain : chainsOldestFirst(history, present)) {
            RecoveryRange previous = ranges.peekLast();
            boolean contiguous = previous == null
                    || previous.epoch() == chain.first().epoch()
                            && previous.toIndex()
                                    >= chain.firstTimestampedPoint().index();
            String gap = contiguous ? null : gapCause(previous, chain.first(), entries, chains);
            rangesOf(chain, chains.clockFaults(), gap).forEach(range -> append(ranges, range));
        }
        return new RecoveryWindow(clusterId, List.copyOf(ranges));
    }

    private static List<BackupChain> chainsOldestFirst(BackupHistory history, List<CatalogEntry> present) {
        List<BackupChain> chains = new ArrayList<>();
        for (BackupBranch branch : history.withOneBranchPerEpoch().branches()) {
            List<CatalogEntry> own = present.stream().filter(branch::contains).toList();
            chains.addAll(0, BackupChainResolver.of(own).longestVerified());
        }
        chains.removeIf(chain -> chain.end().undoesRestore());
        return chains;
    }

    private static String gapCause(
            RecoveryRange before, CatalogEntry full, List<CatalogEntry> entries, BackupChainResolver chains) {
        Optional<CatalogEntry> unusable = entries.stream()
                .filter(entry -> entry.epoch() > before.epoch()
                        || (entry.epoch() == before.epoch() && entry.last().index() > before.toIndex()))
                .filter(entry -> entry.epoch() < full.epoch()
                        || (entry.epoch() == full.epoch()
                                && entry.snapshot().index() < full.snapshot().index()))
                .min(CatalogEntry.BY_LOG_POSITION);
        if (unusable.isPresent()) {
            return problem(unusable.get(), chains);
        }
        if (before.epoch() != full.epoch()) {
            return "the cluster was restored or recovered, which started epoch " + full.epoch();
        }
        return full.fullReason() != null ? full.fullReason() : NO_INCREMENTALS;
    }

    private static String problem(CatalogEntry entry, BackupChainResolver chains) {
        return chains.problem(entry.id())
                .or(() -> chains.chain(entry.id())
                        .map(chain -> chain.verificationWarning().orElse(entry.id() + " is not verified")))
                .orElse("the archive of " + entry.id() + " is missing or was changed");
    }

    /** Splits a chain into the part that can be restored by time and the rest. */
    private static List<RecoveryRange> rangesOf(BackupChain chain, ClockFaults faults, String gap) {
        List<CatalogEntry> archives = chain.archives();
        int trusted = faults.trustedLength(chain);
        long epoch = chain.first().epoch();
        List<RecoveryRange> parts = new ArrayList<>();
        if (trusted > 0) {
            BackupChain head = new BackupChain(archives.subList(0, trusted));
            parts.add(new RecoveryRange(
                    epoch,
                    head.period().fromMillis(),
                    head.period().toMillis(),
                    head.end().last().index(),
                    gap,
                    null));
        }
        if (trusted < archives.size()) {
            long from = trusted > 0 ? parts.get(0).toMillis() : chain.first().createdMillis();
            parts.add(new RecoveryRange(
                    epoch,
                    from,
                    Math.max(from, chain.end().createdMillis()),
                    chain.end().last().index(),
                    trusted > 0 ? null : gap,
                    faults.in(chain).orElseThrow()));
        }
        return parts;
    }

    private static void append(Deque<RecoveryRange> ranges, RecoveryRange next) {
        RecoveryRange previous = ranges.peekLast();
        boolean continues = previous != null
                && next.gapBefore() == null
                && (next.clockFault() == null
                        ? previous.clockFault() == null && next.fromMillis() <= previous.toMillis() + 1
                        : previous.clockFault() != null);
        ranges.add(continues ? ranges.removeLast().through(next) : next);
    }

    public Optional<RecoveryRange> last() {
        return ranges.isEmpty() ? Optional.empty() : Optional.of(ranges.get(ranges.size() - 1));
    }

    /**
     * Picks a moment that can be restored by time. Every such millisecond is equally likely.
     *
     * @return empty if the window is empty
     * @throws CtlException if the whole window can be restored only by index
     */
    public Optional<Instant> randomMoment(RandomGenerator random) {
        long total = ranges.stream().mapToLong(RecoveryWindow::lengthMillis).sum();
        if (total == 0 && !ranges.isEmpty()) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "no backup can be restored by time because a clock was wrong",
                    "raftkvctl backup drill latest");
        }
        long offset = random.nextLong(Math.max(1, total));
        for (RecoveryRange range : ranges) {
            if (offset < lengthMillis(range)) {
                return Optional.of(Instant.ofEpochMilli(range.fromMillis() + offset));
            }
            offset -= lengthMillis(range);
        }
        return Optional.empty();
    }

    private static long lengthMillis(RecoveryRange range) {
        return range.clockFault() == null ? range.toMillis() - range.fromMillis() + 1 : 0;
    }
}
