package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import java.util.List;

/** Takes over another administrator's quorum recovery, which needs only nodes from the inventory. */
record RecoveryAdoption(Context context) implements Adoption {
    @Override
    public RecoveryParameters parameters(Operation recorded) {
        RecoveryParameters recovery = recorded.parameters(RecoveryParameters.class);
        RecordCheck check = new RecordCheck(recorded, context);
        return new RecoveryParameters(
                context.name(),
                check.word(recovery.clusterId()),
                recovery.epoch(),
                recovery.abandonedEpoch(),
                recovery.point(),
                RestoreDestination.adopt(recovery.places(), check),
                recovery.lost().stream().map(check::word).toList(),
                recovery.lostVoters().stream().map(check::word).toList(),
                List.of(),
                null);
    }
}
