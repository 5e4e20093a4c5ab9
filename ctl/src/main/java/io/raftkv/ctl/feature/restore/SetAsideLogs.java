package io.raftkv.ctl.feature.restore;

import io.raftkv.api.Quorum;
import io.raftkv.command.LogPosition;
import java.util.List;

/**
 * The readable logs in the data that a restore has set aside.
 *
 * @param members the members of the most recent epoch, with the most up-to-date log first
 */
record SetAsideLogs(List<Survivor> members) {
    static SetAsideLogs of(List<Survivor> found) {
        List<Survivor> usable = found.stream()
                .filter(member -> member.isUsable() && member.clusterId() != null)
                .sorted(Survivor.BY_LOG_POSITION.reversed())
                .toList();
        return new SetAsideLogs(usable.stream()
                .filter(member -> member.epoch() == usable.get(0).epoch()
                        && member.clusterId().equals(usable.get(0).clusterId()))
                .toList());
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
