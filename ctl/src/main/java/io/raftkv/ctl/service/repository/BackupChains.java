package io.raftkv.ctl.service.repository;

import io.raftkv.backup.RestoreTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Which points in time a catalogue can restore, and from which archives: a function of its entries.
 *
 * <p>Within one epoch of one cluster there is one log, so any chain that holds an instant is right, and the one with
 * the least to read is taken. After a restore the same indexes are given again in another epoch: then the newest
 * history that holds the target wins, unless a backup is named.
 */
public final class BackupChains {
    /** The least to do first: a late beginning, then few archives; the newest of equal ones. */
    private static final Comparator<BackupChain> LEAST = Comparator.comparingLong(
                    (BackupChain chain) -> -chain.first().snapshot().index())
            .thenComparingInt(chain -> chain.archives().size())
            .thenComparing(chain -> chain.end().backupId(), Comparator.reverseOrder());

    /** If two are equally good, the one whose own test restore did not fail. */
    private static final Comparator<BackupChain> SOUND_FIRST =
            Comparator.comparing(chain -> chain.end().failedToRestore());

    private final Map<String, CatalogEntry> byId = new HashMap<>();
    private final Map<String, BackupChain> whole = new HashMap<>();
    private final Map<String, String> broken = new HashMap<>();

    private BackupChains(Collection<CatalogEntry> entries) {
        entries.forEach(entry -> byId.put(entry.id(), entry));
        entries.forEach(entry -> resolve(entry.id()));
    }

    /** @param entries in any order; without those whose archive is not there */
    public static BackupChains of(Collection<CatalogEntry> entries) {
        return new BackupChains(entries);
    }

    /** One history: the log of a cluster from one founding to the next. */
    private record History(String clusterId, long epoch) {
        static History of(BackupChain chain) {
            return new History(chain.end().clusterId(), chain.end().epoch());
        }
    }

    /** From the end of a backup back to the one that stands alone; an archive that is known to be damaged ends it. */
    private void resolve(String id) {
        List<CatalogEntry> open = new ArrayList<>();
        String at = id;
        while (!whole.containsKey(at) && !broken.containsKey(at)) {
            CatalogEntry entry = byId.get(at);
            open.add(entry);
            Optional<String> flaw = flaw(entry, open);
            if (flaw.isPresent()) {
                broken.put(at, flaw.get());
            } else if (entry.continues().isEmpty()) {
                whole.put(at, new BackupChain(List.of(entry)));
            } else {
                at = entry.parent();
            }
        }
        for (int i = open.size() - 1; i >= 0; i--) {
            CatalogEntry entry = open.get(i);
            if (entry.continues().isPresent() && !broken.containsKey(entry.id())) {
                follow(entry);
            }
        }
    }

    private Optional<String> flaw(CatalogEntry entry, List<CatalogEntry> open) {
        if (entry.verification() != null && entry.verification().isDamage()) {
            return Optional.of(
                    entry.id() + " is corrupt: " + entry.verification().problem());
        }
        if (entry.continues().isEmpty()) {
            return Optional.empty();
        }
        CatalogEntry parent = byId.get(entry.parent());
        if (parent == null) {
            return Optional.of(entry.parent() + ", the parent of " + entry.id() + ", is missing");
        }
        boolean follows = parent.clusterId().equals(entry.clusterId())
                && parent.epoch() == entry.epoch()
                && parent.last().equals(entry.snapshot())
                && !open.contains(parent);
        return follows
                ? Optional.empty()
                : Optional.of(entry.id() + " is not contiguous with its parent " + parent.id());
    }

    private void follow(CatalogEntry entry) {
        BackupChain before = whole.get(entry.parent());
        if (before == null) {
            broken.put(entry.id(), broken.get(entry.parent()));
            return;
        }
        List<CatalogEntry> archives = new ArrayList<>(before.archives());
        archives.add(entry);
        whole.put(entry.id(), new BackupChain(archives));
    }

    /** Everything that a restore of this backup needs; empty if any part is missing or damaged. */
    public Optional<BackupChain> chain(String id) {
        return Optional.ofNullable(whole.get(id));
    }

    /** Why {@link #chain} is empty, in words. */
    public Optional<String> flaw(String id) {
        return Optional.ofNullable(broken.get(id));
    }

    /** The backup that can be restored and reaches furthest, in the newest history. */
    public Optional<BackupChain> newest() {
        return newestHistory().stream().max(Comparator.comparing(BackupChain::end, CatalogEntry.PROGRESS));
    }

    /**
     * The same, but without backups whose own test restore failed: in an emergency, people need one that works. A doubt
     * about an earlier backup in the chain does not count: that would lose everything after it, and a restore verifies
     * the chain before it stops anything. If all backups of that history failed, it is the newest: an older history
     * would lose everything since.
     */
    public Optional<BackupChain> newestSound() {
        return newestHistory().stream()
                .min(SOUND_FIRST.thenComparing(Comparator.comparing(BackupChain::end, CatalogEntry.PROGRESS)
                        .reversed()));
    }

    private List<BackupChain> newestHistory() {
        return newestHistoryFirst(new ArrayList<>(whole.values())).stream()
                .findFirst()
                .orElse(List.of());
    }

    /**
     * In the newest history that holds the target.
     *
     * @param where for an error: the repository
     * @throws PointNotCoveredException if none does
     */
    public ChainSelection choose(RestoreTarget target, String where) {
        return choose(new ArrayList<>(whole.values()), target, where);
    }

    /**
     * Among the backups that this one continues, itself, and those that continue it.
     *
     * @throws PointNotCoveredException if none of them holds the target
     */
    public ChainSelection chooseWith(String id, RestoreTarget target, String where) {
        BackupChain own = whole.get(id);
        List<BackupChain> related = whole.values().stream()
                .filter(chain ->
                        chain.has(id) || own != null && own.has(chain.end().id()))
                .toList();
        return choose(related, target, where);
    }

    private static ChainSelection choose(List<BackupChain> chains, RestoreTarget target, String where) {
        List<BackupChain> best = new ArrayList<>();
        for (List<BackupChain> history : newestHistoryFirst(chains)) {
            best(history, target).ifPresent(best::add);
        }
        if (best.isEmpty()) {
            throw notCovered(chains, target, where);
        }
        boolean latest = target instanceof RestoreTarget.Latest;
        return new ChainSelection(best.get(0), latest ? List.of() : best.subList(1, best.size()));
    }

    private static List<List<BackupChain>> newestHistoryFirst(List<BackupChain> chains) {
        Map<History, List<BackupChain>> histories = new HashMap<>();
        chains.forEach(chain -> histories
                .computeIfAbsent(History.of(chain), unused -> new ArrayList<>())
                .add(chain));
        Map<History, CatalogEntry> made = new HashMap<>();
        histories.forEach((history, own) -> made.put(
                history,
                own.stream().map(BackupChain::end).max(CatalogEntry.AGE).orElseThrow()));
        return histories.entrySet().stream()
                .sorted(Comparator.comparing(
                                (Map.Entry<History, List<BackupChain>> each) -> ended(each.getKey(), made),
                                CatalogEntry.AGE)
                        .thenComparing(each -> each.getKey().epoch())
                        .reversed())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** A history is no newer than one that followed it in its cluster, even if a backup has a date in the future. */
    private static CatalogEntry ended(History history, Map<History, CatalogEntry> made) {
        return made.entrySet().stream()
                .filter(each -> each.getKey().clusterId().equals(history.clusterId())
                        && each.getKey().epoch() >= history.epoch())
                .map(Map.Entry::getValue)
                .min(CatalogEntry.AGE)
                .orElseThrow();
    }

    private static Optional<BackupChain> best(List<BackupChain> history, RestoreTarget target) {
        List<BackupChain> holding =
                history.stream().filter(chain -> chain.covers(target)).toList();
        Optional<BackupChain> beyond = holding.stream()
                .filter(chain -> !(target instanceof RestoreTarget.Latest) && !chain.endsAt(target))
                .min(SOUND_FIRST.thenComparing(LEAST));
        Comparator<BackupChain> furthest =
                Comparator.comparingLong(chain -> -chain.end().last().index());
        return beyond.or(
                () -> holding.stream().min(furthest.thenComparing(SOUND_FIRST).thenComparing(LEAST)));
    }

    private static PointNotCoveredException notCovered(List<BackupChain> chains, RestoreTarget target, String where) {
        Optional<RecoveryPoint> before = Optional.empty();
        Optional<RecoveryPoint> after = Optional.empty();
        if (target instanceof RestoreTarget.AtIndex at) {
            // Indexes of two histories say nothing of each other: the newest one that has something on that side.
            for (List<BackupChain> history : newestHistoryFirst(chains)) {
                before = before.or(() -> last(history, at.wanted(), RecoveryPoint::index));
                after = after.or(() -> first(history, BackupChain::firstPoint, at.wanted(), RecoveryPoint::index));
            }
        } else if (target instanceof RestoreTarget.AtTime at) {
            long wanted = at.wanted().toEpochMilli();
            before = last(chains, wanted, RecoveryPoint::stampMillis);
            after = first(chains, BackupChain::firstTime, wanted, RecoveryPoint::stampMillis);
        }
        return new PointNotCoveredException(target, where, before, after);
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
