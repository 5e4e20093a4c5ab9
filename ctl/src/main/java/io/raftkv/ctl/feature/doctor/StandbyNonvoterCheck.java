package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.PROMOTE;
import static io.raftkv.ctl.base.remedy.ActionKind.REMOVE;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import java.util.List;
import java.util.Optional;

/** Reports a caught-up nonvoter that could replace a failed voter, unless the leader will promote a spare. */
final class StandbyNonvoterCheck {
    private StandbyNonvoterCheck() {}

    /** Requires a leader, because a cluster without quorum cannot change its membership. */
    static Optional<DoctorFinding> of(ClusterStatus status) {
        if (!status.hasLeader()) {
            return Optional.empty();
        }
        return status.members().stream()
                .filter(node -> node.isVoter() && !node.isAnsweringVoter())
                .findFirst()
                .flatMap(failed -> status.standby()
                        .filter(nonvoter -> !status.isSpare(nonvoter.id()))
                        .map(nonvoter -> finding(failed.id(), nonvoter.id())));
    }

    /** The removal comes first, because an additional voter would raise the quorum while the failed voter still counts. */
    private static DoctorFinding finding(String failed, String nonvoter) {
        return DoctorFinding.warning(
                FindingCode.NONVOTER_AVAILABLE,
                failed,
                "this voter is unavailable, and the nonvoter " + nonvoter + " is caught up",
                nonvoter + " is not promoted automatically, and cannot be promoted after quorum is lost",
                INSPECT.instruct("check whether " + failed + " can be repaired")
                        .orIfLost(List.of(failed), REMOVE.on(failed).then(PROMOTE.on(nonvoter))));
    }
}
