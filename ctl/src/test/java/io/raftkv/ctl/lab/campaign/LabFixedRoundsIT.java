package io.raftkv.ctl.lab.campaign;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The campaign rounds that run on every change, and before every release. A {@link Round} is written as
 * {@code PROCEDURE:FAULT:INTERRUPTION}.
 */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class LabFixedRoundsIT {
    @Test
    void shouldRecoverFromATotalLoss() throws Exception {
        new OperationsCampaign(2, RoundSpec.parseAll("total-loss:returning:none"), Instant.MAX).run();
    }

    /** The odd seed enables the etcd API. */
    @Test
    @Tag("release-hosts")
    void shouldAbortARestoreRecoverTheQuorumAndOffboardUnderEtcdClients() throws Exception {
        String rounds = "restore:none:abort,quorum:down:none,offboard:none:none";

        new OperationsCampaign(1, RoundSpec.parseAll(rounds), Instant.MAX).run();
    }
}
