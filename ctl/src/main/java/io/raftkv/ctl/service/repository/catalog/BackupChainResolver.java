package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.backup.RestoreTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes from a catalog's entries which points in time can be restored, and from which archives.
 *
 * <p>A {@link BackupBranch} has a single log, so any of its chains that covers the target is correct, and the chain
 * with the least to read is chosen. Other branches reuse the same indexes; the newest branch that covers the target
 * wins.
 */
public final class BackupChainResolver {
    /** Orders the cheapest restore first: latest snapshot, then fewest archives, then newest backup. */
    private static final Comparator<BackupChain> CHEAPEST_FIRST = Comparator.comparingLong(
                    (BackupChain chain) -> -chain.first().snapshot().index())
            .thenComparingInt(chain -> chain.archives().size())
            .thenComparing(chain -> chain.end().backupId(), Comparator.reverseOrder());

    /** Prefers chains whose last backup has not failed a drill. */
    private static final Comparator<BackupChain> FAILED_DRILLS_LAST =
            Comparator.comparing(chain -> chain.end().failedToRestore());

    private final Map<String, CatalogEntry> byId = new HashMap<>();
    private final Map<String, BackupChain> intactChains = new HashMap<>();
    private final Map<String, String> problemsById = new HashMap<>();
    private ClockFaults clockFaults;

    /** Selects the entries of each branch, newest branch first. */
    private final List<Predicate<CatalogEntry>> branches;

    private BackupChainResolver(Collection<CatalogEntry> entries, List<Predicate<CatalogEntry>> branches) {
        this.branches = branches;
        entries.forEach(entry -> byId.put(entry.id(), entry));
        entries.forEach(entry -> resolve(entry.id()));
    }

    /**
     * Resolves the chain of each entry. To select among the chains, the entries must be from one branch.
     *
     * @param entries the entries whose archives exist, in any order
     */
    public static BackupChainResolver of(Collection<CatalogEntry> entries) {
        return new BackupChainResolver(entries, List.of(entry -> true));
    }

    /** Resolves the chain of each entry, and selects only among the chains that end in the history. */
    public static BackupChainResolver of(Collection<CatalogEntry> entries, BackupHistory history) {
        return new BackupChainResolver(
                entries,
                history.branches().stream()
                        .<Predicate<CatalogEntry>>map(branch -> branch::contains)
                        .toList());
    }

    /** Follows a backup's parents to its full backup. An archive that is known to be corrupt breaks the chain. */
    private void resolve(String id) {
        List<CatalogEntry> unresolved = new ArrayList<>();
        String at = id;
        while (!intactChains.containsKey(at) && !problemsById.containsKey(at)) {
            CatalogEntry entry = byId.get(at);
            unresolved.add(entry);
            Optional<String> problem = problem(entry, unresolved);
            if (problem.isPresent()) {
                problemsById.put(at, problem.get());
            } else if (entry.parentId().isEmpty()) {
                intactChains.put(at, new BackupChain(List.of(entry)));
            } else {
                at = entry.parent();
            }
        }
        for (int i = unresolved.size() - 1; i >= 0; i--) {
            CatalogEntry entry = unresolved.get(i);
            if (entry.parentId().isPresent() && !problemsById.containsKey(entry.id())) {
                extendParentChain(entry);
            }
        }
    }

    private Optional<String> problem(CatalogEntry entry, List<CatalogEntry> unresolved) {
        if (entry.verification() != null && entry.verification().isDamage()) {
            return Optional.of(
                    entry.id() + " is corrupt: " + entry.verification().problem());
        }
        if (entry.parentId().isEmpty()) {
            return Optional.empty();
        }
        CatalogEntry parent = byId.get(entry.parent());
        if (parent == null) {
            return Optional.of(entry.parent() + ", the parent of " + entry.id() + ", is missing");
        }
        boolean follows = parent.clusterId().equals(entry.clusterId())
                && parent.epoch() == entry.epoch()
                && parent.last().equals(entry.snapshot())
                && !unresolved.contains(parent);
        return follows
                ? Optional.empty()
                : Optional.of(entry.id() + " is not contiguous with its parent " + parent.id());
    }

    private void extendParentChain(CatalogEntry entry) {
        BackupChain before = intactChains.get(entry.parent());
        if (before == null) {
            problemsById.put(entry.id(), problemsById.get(entry.parent()));
            return;
        }
        intactChains.put(entry.id(), before.plus(entry));
    }

    /** Returns all archives needed to restore the backup, or empty if any is missing or corrupt. */
    public Optional<BackupChain> chain(String id) {
        return Optional.ofNullable(intactChains.get(id));
    }

    /** Returns the longest verified chain of each full backup, in log order. Among equals, the fewest archives win. */
    public List<BackupChain> longestVerified() {
        Comparator<BackupChain> byReach = Comparator.comparing(
                        (BackupChain chain) -> chain.end().last())
                .thenComparing(CHEAPEST_FIRST.reversed());
        return intactChains.values().stream()
                .filter(chain -> chain.firstUnverified().isEmpty())
                .collect(Collectors.toMap(
                        chain -> chain.first().id(), Function.identity(), BinaryOperator.maxBy(byReach)))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(
                                (BackupChain chain) -> chain.first().epoch())
                        .thenComparing(chain -> chain.first().snapshot())
                        .thenComparing(byReach))
                .toList();
    }

    /**
     * Returns the earlier chain that must be extended so that there is no gap before the given chain.
     *
     * @param retainedIndex the entry from which the nodes retain their logs
     */
    public Optional<BackupChain> unfinishedBefore(BackupChain next, long retainedIndex) {
        List<BackupChain> earlier = longestVerified().stream()
                .filter(chain -> chain.end().sharesLogWith(next.first())
                        && chain.end().last().index() >= retainedIndex)
                .filter(chain -> chain.first().snapshot().index()
                        < next.first().snapshot().index())
                .toList();
        return earlier.stream().allMatch(chain -> chain.leavesGapBefore(next))
                ? earlier.stream().reduce((older, newer) -> newer)
                : Optional.empty();
    }

    /** Returns the chain's archives after those of the earlier chains since the same regular full backup, parents first. */
    public List<CatalogEntry> sinceRegularFullBackup(BackupChain chain) {
        Stream<BackupChain> earlier = longestVerified().stream()
                .filter(other -> other.regularFullBackup().equals(chain.regularFullBackup())
                        && other.first().last().index() < chain.first().last().index()
                        && other.end().sharesLogWith(chain.first()));
        return Stream.concat(earlier, Stream.of(chain))
                .flatMap(each -> each.archives().stream())
                .toList();
    }

    /** Returns the faults that keep chains from being restored by time. */
    public ClockFaults clockFaults() {
        if (clockFaults == null) {
            clockFaults = ClockFaults.of(
                    byId.values().stream().filter(this::isSelectable).toList());
        }
        return clockFaults;
    }

    /** Returns the reason why {@link #chain} is empty. */
    public Optional<String> problem(String id) {
        return Optional.ofNullable(problemsById.get(id));
    }

    /** Returns the restorable backup with the highest log position in the newest history. */
    public Optional<BackupChain> newest() {
        return newestHistory().stream().max(Comparator.comparing(BackupChain::end, CatalogEntry.BY_LOG_POSITION));
    }

    /**
     * Returns the newest backup that has not failed its own drill, because an emergency needs a backup that works. A
     * failed check of an earlier backup in the chain is ignored: skipping the chain would lose everything after that
     * backup, and a restore verifies the chain before it stops anything. If all backups of the newest history failed,
     * returns the newest anyway, because an older history would lose all later writes.
     */
    public Optional<BackupChain> newestUsable() {
        return newestHistory().stream()
                .min(FAILED_DRILLS_LAST.thenComparing(
                        Comparator.comparing(BackupChain::end, CatalogEntry.BY_LOG_POSITION)
                                .reversed()));
    }

    private List<BackupChain> newestHistory() {
        return newestHistoryFirst(candidatesFor(RestoreTarget.LATEST)).stream()
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Selects a chain from the newest history that covers the target.
     *
     * @param location the repository, for error messages
     * @throws PointNotCoveredException if no history covers the target
     */
    public ChainSelection choose(RestoreTarget target, String location) {
        return choose(candidatesFor(target), target, location);
    }

    /** Omits final backups unless the target is a time or an index, so that repeating a restore never undoes it. */
    private List<BackupChain> candidatesFor(RestoreTarget target) {
        return intactChains.values().stream()
                .filter(chain ->
                        !(target instanceof RestoreTarget.Latest && chain.end().undoesRestore()))
                .toList();
    }

    /**
     * Selects a chain from the given backup, its ancestors and its descendants.
     *
     * @throws PointNotCoveredException if none of them covers the target
     */
    public ChainSelection chooseWith(String id, RestoreTarget target, String location) {
        BackupChain own = intactChains.get(id);
        List<BackupChain> related = intactChains.values().stream()
                .filter(chain -> chain.contains(id)
                        || own != null && own.contains(chain.end().id()))
                .toList();
        return choose(related, target, location);
    }

    private boolean isSelectable(CatalogEntry entry) {
        return branches.stream().anyMatch(branch -> branch.test(entry));
    }

    private ChainSelection choose(List<BackupChain> all, RestoreTarget target, String location) {
        List<BackupChain> chains =
                all.stream().filter(chain -> isSelectable(chain.end())).toList();
        if (!(target instanceof RestoreTarget.AtTime at)) {
            return chooseAmong(chains, target, location);
        }
        ClockFaults faults = clockFaults();
        try {
            return chooseAmong(
                    chains.stream().filter(chain -> faults.in(chain).isEmpty()).toList(), target, location);
        } catch (PointNotCoveredException e) {
            throw faults.at(at.wanted(), chains)
                    .map(fault -> new PointNotCoveredException(target, fault, e))
                    .orElse(e);
        }
    }

    private ChainSelection chooseAmong(List<BackupChain> chains, RestoreTarget target, String location) {
        List<BackupChain> best = new ArrayList<>();
        for (List<BackupChain> history : newestHistoryFirst(chains)) {
            best(history, target).ifPresent(best::add);
        }
        if (best.isEmpty()) {
            throw notCovered(chains, target, location);
        }
        boolean latest = target instanceof RestoreTarget.Latest;
        return new ChainSelection(
                best.get(0),
                latest ? List.of() : best.stream().distinct().skip(1).toList());
    }

    private List<List<BackupChain>> newestHistoryFirst(List<BackupChain> chains) {
        return branches.stream()
                .map(branch -> chains.stream()
                        .filter(chain -> branch.test(chain.end()))
                        .toList())
                .filter(own -> !own.isEmpty())
                .toList();
    }

    private static Optional<BackupChain> best(List<BackupChain> history, RestoreTarget target) {
        List<BackupChain> covering =
                history.stream().filter(chain -> chain.covers(target)).toList();
        Optional<BackupChain> beyond = covering.stream()
                .filter(chain -> !(target instanceof RestoreTarget.Latest) && !chain.endsAt(target))
                .min(FAILED_DRILLS_LAST.thenComparing(CHEAPEST_FIRST));
        Comparator<BackupChain> furthest =
                Comparator.comparingLong(chain -> -chain.end().last().index());
        return beyond.or(() ->
                covering.stream().min(furthest.thenComparing(FAILED_DRILLS_LAST).thenComparing(CHEAPEST_FIRST)));
    }

    private PointNotCoveredException notCovered(List<BackupChain> chains, RestoreTarget target, String location) {
        Optional<RecoveryPoint> before = Optional.empty();
        Optional<RecoveryPoint> after = Optional.empty();
        if (target instanceof RestoreTarget.AtIndex at) {
            // Indexes of different histories are not comparable, so use the newest history with a point on that side.
            for (List<BackupChain> history : newestHistoryFirst(chains)) {
                before = before.or(() -> last(history, at.wanted(), RecoveryPoint::index));
                after = after.or(() -> first(history, BackupChain::firstPoint, at.wanted(), RecoveryPoint::index));
            }
        } else if (target instanceof RestoreTarget.AtTime at) {
            long wanted = at.wanted().toEpochMilli();
            before = last(chains, wanted, RecoveryPoint::stampMillis);
            after = first(chains, BackupChain::firstTimestampedPoint, wanted, RecoveryPoint::stampMillis);
        }
        Optional<String> broken = CatalogEntry.newest(byId.values().stream()
                        .filter(entry -> isSelectable(entry) && !entry.undoesRestore())
                        .toList())
                .flatMap(entry -> problem(entry.id()));
        return new PointNotCoveredException(target, location, before, after, broken);
    }

    private static Optional<RecoveryPoint> last(
            List<BackupChain> chains, long wanted, ToLongFunction<RecoveryPoint> measure) {
        return chains.stream()
                .map(BackupChain::lastPoint)
                .filter(point -> measure.applyAsLong(point) < wanted)
                .max(order(measure));
    }

    private static Optional<RecoveryPoint> first(
            List<BackupChain> chains,
            Function<BackupChain, RecoveryPoint> begin,
            long wanted,
            ToLongFunction<RecoveryPoint> measure) {
        return chains.stream()
                .map(begin)
                .filter(point -> measure.applyAsLong(point) > wanted)
                .min(order(measure));
    }

    private static Comparator<RecoveryPoint> order(ToLongFunction<RecoveryPoint> measure) {
        return Comparator.comparingLong(measure)
                .thenComparingLong(RecoveryPoint::index)
                .thenComparing(RecoveryPoint::backup);
    }
}
