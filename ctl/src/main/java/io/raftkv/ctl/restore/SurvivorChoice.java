package io.raftkv.ctl.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.restore.SurvivorChoice.Survivor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The survivor that a cluster goes on from.
 *
 * @param remarks what this choice costs, and what else an operator should know of it
 */
record SurvivorChoice(Survivor chosen, List<String> remarks) {
    /** If two hold the same, the one without damage; then by name, so that the choice is always the same. */
    private static final Comparator<Survivor> ORDER =
            Survivor.REACH.reversed().thenComparing(Survivor::health).thenComparing(Survivor::node);

    public SurvivorChoice {
        remarks = List.copyOf(remarks);
    }

    /**
     * The usable one that reaches furthest.
     *
     * @param wanted by the operator, whatever the others hold
     * @throws CtlException when none can go on, or not the wanted one
     */
    public static SurvivorChoice among(List<Survivor> survivors, Optional<String> wanted) {
        List<Survivor> usable =
                survivors.stream().filter(Survivor::isUsable).sorted(ORDER).toList();
        Survivor chosen = wanted.map(node -> named(node, survivors))
                .or(() -> usable.stream().findFirst())
                .orElseThrow(() -> noneUsable(survivors));
        List<String> remarks = new ArrayList<>();
        if (chosen.health() == Survivor.Health.DEGRADED) {
            remarks.add(chosen.node() + " has corrupt data, but the recovery does not need the affected part: "
                    + chosen.problem());
        }
        for (Survivor other : survivors) {
            if (!other.equals(chosen)) {
                remark(chosen, other).ifPresent(remarks::add);
            }
        }
        return new SurvivorChoice(chosen, remarks);
    }

    private static Survivor named(String node, List<Survivor> survivors) {
        Survivor named = survivors.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.NOT_FOUND,
                        "--use: " + node + " is not a survivor",
                        "survivors: " + survivors.stream().map(Survivor::node).collect(Collectors.joining(", "))));
        if (!named.isUsable()) {
            throw new CtlException(
                    ExitCode.DAMAGED,
                    "--use: the cluster cannot be recovered from " + node + ": " + named.problem(),
                    "omit --use to select the best survivor automatically");
        }
        return named;
    }

    private static CtlException noneUsable(List<Survivor> survivors) {
        return new CtlException(
                ExitCode.DAMAGED,
                "the cluster cannot be recovered from any survivor: "
                        + survivors.stream()
                                .map(each -> each.node() + ": " + each.problem())
                                .collect(Collectors.joining("; ")),
                "restore a backup: raftkvctl backup list, raftkvctl restore plan");
    }

    private static Optional<String> remark(Survivor chosen, Survivor other) {
        boolean further = other.reachesFurtherThan(chosen);
        if (!other.isUsable()) {
            return Optional.of(other.node() + " is not used: " + other.problem()
                    + (further
                            ? ". It had newer data, up to " + other.reach()
                                    + ": data stored only on that node will be lost"
                            : ". It had nothing that " + chosen.node() + " lacks"));
        }
        if (further) {
            return Optional.of(other.node() + " has newer data, up to " + other.reach()
                    + ": data stored only on that node will be lost");
        }
        return Survivor.REACH.compare(chosen, other) == 0
                ? Optional.of(other.node() + " has exactly the same data")
                : Optional.empty();
    }

    /**
     * A member whose data is there, and how far it reaches.
     *
     * @param supersededBy the epoch that the cluster went on under without it; 0 for none that it heard of
     * @param problem what is wrong with it, for people; {@code null} when it is whole
     * @param members that it knows
     */
    public record Survivor(
            String node,
            String clusterId,
            long epoch,
            Extent extent,
            Health health,
            long supersededBy,
            String problem,
            List<Member> members) {
        /**
         * Raft §5.4.1: of two logs, the one whose last entry has the later term reaches further, then the longer one.
         */
        static final Comparator<Survivor> REACH = Comparator.comparingLong(Survivor::epoch)
                .thenComparing(survivor -> survivor.extent().last());

        public Survivor {
            members = List.copyOf(members);
        }

        /** What can be done with its files. */
        public enum Health {
            WHOLE,
            /** Something is damaged that it does not need. */
            DEGRADED,
            /** No agent can continue with it: it is damaged, or fenced by the others. */
            UNUSABLE
        }

        /** @param name its id; the address where no record names it */
        public record Member(String name, boolean voter) {}

        boolean isUsable() {
            return health != Health.UNUSABLE;
        }

        boolean reachesFurtherThan(Survivor other) {
            return REACH.compare(this, other) > 0;
        }

        /**
         * Whether something else that ends there reaches further. While this member's term is not known, the index
         * decides.
         */
        public boolean isBehind(long otherEpoch, LogPosition otherLast) {
            LogPosition last = extent.term() == 0 ? new LogPosition(otherLast.term(), extent.index()) : extent.last();
            return otherEpoch > epoch || otherEpoch == epoch && otherLast.compareTo(last) > 0;
        }

        /** E.g. {@code index 1234 of term 5, 2026-12-17T03:10:00Z}. */
        public String reach() {
            return "index " + extent.index() + (extent.term() == 0 ? "" : " of term " + extent.term())
                    + (extent.stamp() == null ? "" : ", " + extent.stamp());
        }

        /**
         * Snapshot and log up to the last entry.
         *
         * @param term of that entry; 0 when not known, as long as an agent runs
         * @param stamp when it was written; {@code null} when not known
         * @param committed index up to which a majority certainly had everything
         * @param keyCount {@code null} when not known
         */
        public record Extent(long term, long index, String stamp, long committed, Long keyCount) {
            LogPosition last() {
                return new LogPosition(term, index);
            }

            /** What a running agent tells. */
            public static Extent told(long index, long committed) {
                return new Extent(0, index, null, committed, null);
            }
        }
    }
}
