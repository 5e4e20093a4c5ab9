package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.testing.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatchUpStepTest {
    @Test
    void shouldShowTheReceivedPartOfTheLeadersSnapshot() {
        SimulatedCluster cluster = SimulatedCluster.calm(1, 3);
        // The 600-byte snapshot arrives in chunks of 200 bytes. Its size replaces the estimate of 2400 bytes.
        cluster.node("node3").receiveSnapshot(200);
        List<String> shown = new ArrayList<>();

        new MemberChangeSteps.CatchUpStep("wait", cluster, cluster.node("node3"), false, 2400)
                .execute(new ProgressListener() {
                    @Override
                    public void bytes(long doneBytes, long totalBytes) {
                        shown.add(doneBytes + "/" + totalBytes);
                    }

                    @Override
                    public void note(String message) {}
                });

        assertThat(shown).startsWith("200/600", "400/600", "600/600");
    }
}
