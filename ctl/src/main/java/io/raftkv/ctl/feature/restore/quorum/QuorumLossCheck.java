package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks from each node's observed state that quorum is permanently lost. Rejects recovery whenever there is a better
 * option than discarding data.
 *
 * @param survivors the members with data on a reachable host
 * @param down the survivors whose service is not running
 * @param members the members known to the survivors
 * @param isEpochChosen whether the operator has declared the survivors' epoch the real one
 */
record QuorumLossCheck(List<Survivor> survivors, Set<String> down, List<KnownMember> members, boolean isEpochChosen) {
    /** The epoch of a running survivor that does not report its statistics. */
    private static final long UNKNOWN_EPOCH = 0;

    public QuorumLossCheck {
        survivors = List.copyOf(survivors);
        down = Set.copyOf(down);
        members = List.copyOf(members);
    }

    /**
     * Checks that recovery is necessary and possible.
     *
     * @param restore the commands that restore the latest backup
     * @throws CtlException suggesting the better option, if there is one
     */
    public void require(String restore) {
        if (survivors.isEmpty()) {
            throw CtlException.refused("no surviving member has data to recover from", "restore a backup: " + restore);
        }
        requireOneCluster();
        requireNoNewerEpoch();
        requireNoMajority();
    }

    private long highestEpoch() {
        return survivors.stream()
                .filter(Survivor::canVote)
                .mapToLong(Survivor::epoch)
                .max()
                .orElse(UNKNOWN_EPOCH);
    }

    private void requireOneCluster() {
        Set<String> clusters = survivors.stream()
                .map(Survivor::clusterId)
                .filter(id -> id != null)
                .collect(Collectors.toCollection(TreeSet::new));
        if (clusters.size() > 1) {
            throw CtlException.refused(
                    "the survivors belong to different clusters: "
                            + survivors.stream()
                                    .map(each -> each.node() + " belongs to cluster " + each.clusterId())
                                    .collect(Collectors.joining(", ")),
                    "list only one cluster's nodes in the context: raftkvctl context set --remove-node ID");
        }
    }

    /** Rejects an epoch that no survivor belongs to, for which a restore would otherwise be advised. */
    void requireSurvivorOf(long keptEpoch) {
        Set<Long> epochs = survivors.stream().map(Survivor::epoch).collect(Collectors.toCollection(TreeSet::new));
        if (!epochs.contains(keptEpoch) && !epochs.contains(UNKNOWN_EPOCH)) {
            throw CtlException.notFound(
                    "--keep-epoch: no survivor belongs to epoch " + keptEpoch + "; their epochs are " + epochs,
                    "raftkvctl doctor");
        }
    }

    /** Rejects recovery if a survivor is fenced by an epoch that no usable survivor has, which may have newer data. */
    private void requireNoNewerEpoch() {
        long highest = highestEpoch();
        for (Survivor each : survivors) {
            if (!each.isUsable() && each.higherEpoch() > highest && !isEpochChosen) {
                throw CtlException.refused(
                        each.node() + " may be outdated: " + each.problem()
                                + ". If that epoch is the real one, its nodes have newer data than any survivor",
                        "start a node from that epoch; if it is a stray copy or is permanently lost:"
                                + command(" raftkvctl recover quorum --keep-epoch %s --dry-run", each.epoch()));
            }
        }
    }

    /**
     * Rejects recovery if a quorum of voters still has its data, running or not. Data from an earlier epoch does not
     * count.
     */
    private void requireNoMajority() {
        long highest = highestEpoch();
        Set<String> voters = members.stream()
                .filter(KnownMember::voter)
                .map(KnownMember::name)
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> remaining = survivors.stream()
                .filter(each -> each.canVote() && (each.epoch() == highest || each.epoch() == UNKNOWN_EPOCH))
                .filter(each -> !isEpochChosen || each.higherEpoch() == 0)
                .map(Survivor::node)
                .filter(voters::contains)
                .toList();
        Quorum quorum = new Quorum(voters.size());
        if (voters.isEmpty() || !quorum.isReachedBy(remaining.size())) {
            return;
        }
        List<String> toStart = remaining.stream().filter(down::contains).toList();
        throw CtlException.refused(
                "quorum is not permanently lost: " + String.join(", ", remaining)
                        + (remaining.size() == 1 ? " has its" : " have their") + " data, and " + quorum.majority()
                        + " of " + voters.size() + (voters.size() == 1 ? " voter is" : " voters are") + " enough",
                toStart.isEmpty()
                        ? "find out why they have no leader: raftkvctl doctor"
                        : "start the stopped nodes to regain quorum without data loss: "
                                + toStart.stream()
                                        .map(node -> command("raftkvctl node start %s", node))
                                        .collect(Collectors.joining("; ")));
    }

    /** Returns the members that are not survivors, in configuration order. */
    public List<String> missing() {
        Set<String> surviving = survivors.stream().map(Survivor::node).collect(Collectors.toSet());
        return members.stream()
                .map(KnownMember::name)
                .filter(name -> !surviving.contains(name))
                .toList();
    }

    List<String> missingVoters() {
        return missing().stream()
                .filter(name -> members.contains(new KnownMember(name, true)))
                .toList();
    }

    /**
     * Validates the operator's list of lost members against the observed state.
     *
     * @param declared the IDs that the operator declared lost
     * @throws CtlException if one of them has survived or is not a member
     */
    public void requireLost(Set<String> declared) {
        for (Survivor each : survivors) {
            if (declared.contains(each.node())) {
                throw CtlException.refused(
                        "--lost: " + each.node() + " is not lost; its data still exists: " + each.describePosition(),
                        command("--lost %s", String.join(",", missing())));
            }
        }
        List<String> unknown = new ArrayList<>(new TreeSet<>(declared));
        unknown.removeAll(missing());
        if (!unknown.isEmpty()) {
            throw CtlException.notFound(
                    "--lost: there is no member " + String.join(", ", unknown),
                    command("--lost %s", String.join(",", missing())));
        }
    }
}
