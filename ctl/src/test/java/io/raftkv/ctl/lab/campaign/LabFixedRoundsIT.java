package io.raftkv.ctl.lab.campaign;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The campaign rounds that run on every change. */
final class LabFixedRoundsIT {
    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void shouldCompleteTheProceduresForABadDay() throws Exception {
        String rounds = "restore:none:abort,quorum:down:none,offboard:none:none,total-loss:returning:none";

        new OperationsCampaign(1, RoundSpec.parseAll(rounds), Instant.MAX).run();
    }
}
