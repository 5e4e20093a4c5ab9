package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The readable logs in the data that a restore has set aside.
 *
 * @param members the logs of the cluster and epoch that were serving, most up to date first; empty if there is none, or if
 *     it is unknown which data was serving
 * @param others the remaining logs, such as those of a rehearsal or an earlier epoch
 */
record SetAsideLogs(List<Survivor> members, List<Survivor> others) {

    /**
     * Selects the logs that were serving. If no leader reported its epoch before the restore, the newest epoch qualifies
     * only if most nodes have it, because a rehearsal also starts a newer epoch.
     *
     * @param serving the state that the leader reported before the restore, if there was a leader
     */
    static SetAsideLogs of(List<Survivor> found, Optional<HistoryPoint> serving) {
        List<Survivor> usable = found.stream()
                .filter(member -> member.isUsable() && member.clusterId() != null)
                .sorted(Survivor.BY_LOG_POSITION.reversed())
                .toList();
        Optional<HistoryPoint> epoch = serving.map(point -> HistoryPoint.startOfEpoch(point.clusterId(), point.epoch()))
                .or(() -> usable.stream()
                        .findFirst()
                        .map(SetAsideLogs::epochOf)
                        .filter(newest -> 2
                                        * usable.stream()
                                                .map(SetAsideLogs::epochOf)
                                                .filter(newest::equals)
                                                .count()
                                > usable.size()));
        Map<Boolean, List<Survivor>> split = usable.stream()
                .collect(Collectors.partitioningBy(member -> epoch.equals(Optional.of(epochOf(member)))));
        return new SetAsideLogs(split.get(true), split.get(false));
    }

    static HistoryPoint epochOf(Survivor member) {
        return HistoryPoint.startOfEpoch(member.clusterId(), member.epoch());
    }

    /**
     * Returns whether a log that ends at this position is certain to contain every acknowledged write. Such a write is on a majority of the
     * voters, so the log must be at least as up to date as one log of every majority (Raft paper, section 5.4.1).
     */
    boolean reachesEveryAcknowledgedWrite(LogPosition last) {
        List<KnownMember> membership = members.get(0).members();
        int voters = (int) membership.stream().filter(KnownMember::voter).count();
        long covered = members.stream()
                .filter(member -> member.extent().last().compareTo(last) <= 0
                        && membership.contains(new KnownMember(member.node(), true)))
                .count();
        return covered > 0 && !new Quorum(voters).isReachedBy(voters - covered);
    }
}
