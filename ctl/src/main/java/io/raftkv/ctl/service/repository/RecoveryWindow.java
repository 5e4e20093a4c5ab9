package io.raftkv.ctl.service.repository;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The moments to which one cluster can be restored. A moment counts only if every archive that it needs has the
 * recorded size and passed its last verification.
 *
 * @param ranges the restorable periods, oldest first
 */
public record RecoveryWindow(String clusterId, List<RecoveryRange> ranges) {
    /**
     * Computes a cluster's window from the catalog.
     *
     * @param present the entries whose archives exist
     */
    public static RecoveryWindow of(String clusterId, Catalog catalog, List<CatalogEntry> present) {
        Predicate<CatalogEntry> own = entry -> entry.clusterId().equals(clusterId);
        List<CatalogEntry> entries = catalog.entries().stream().filter(own).toList();
        BackupChainResolver chains =
                BackupChainResolver.of(present.stream().filter(own).toList());
        Deque<RecoveryRange> ranges = new ArrayDeque<>();
        for (BackupChain chain : chains.longestVerified()) {
            RecoveryPoint from = chain.firstTimestampedPoint();
            RecoveryPoint to = chain.lastPoint();
            RecoveryRange previous = ranges.peekLast();
            long epoch = chain.first().epoch();
            if (previous == null || previous.epoch() != epoch || previous.toIndex() < from.index()) {
                String gap = previous == null ? null : gapCause(previous, chain.first(), entries, chains);
                ranges.add(new RecoveryRange(epoch, from.stampMillis(), to.stampMillis(), to.index(), gap));
            } else if (previous.toIndex() < to.index()) {
                ranges.removeLast();
                ranges.add(new RecoveryRange(
                        epoch, previous.fromMillis(), to.stampMillis(), to.index(), previous.gapBefore()));
            }
        }
        return new RecoveryWindow(clusterId, List.copyOf(ranges));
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
        return full.fullReason() != null
                ? full.fullReason()
                : "no incremental backups were taken, or they were pruned or deleted";
    }

    private static String problem(CatalogEntry entry, BackupChainResolver chains) {
        return chains.problem(entry.id())
                .or(() -> chains.chain(entry.id())
                        .map(chain -> chain.verificationWarning().orElse(entry.id() + " is not verified")))
                .orElse("the archive of " + entry.id() + " is missing or was changed");
    }

    public Optional<RecoveryRange> last() {
        return ranges.isEmpty() ? Optional.empty() : Optional.of(ranges.get(ranges.size() - 1));
    }

    /** Picks a restorable moment. Every millisecond of the window is equally likely. */
    public Optional<Instant> randomMoment(RandomGenerator random) {
        long total = ranges.stream().mapToLong(RecoveryWindow::lengthMillis).sum();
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
        return range.toMillis() - range.fromMillis() + 1;
    }
}
