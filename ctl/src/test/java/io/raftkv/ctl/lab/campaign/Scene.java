package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.time.Duration;
import java.util.List;

/**
 * The inputs that a round's condition and procedure share.
 *
 * @param before the healthy cluster at the start of the round
 * @param target the node that the condition affects, and that the procedure removes or replaces
 * @param seed the round's seed, which is also used to make names and values unique
 */
record Scene(RoundSpec spec, Deployment deployment, ClusterView before, String target, long seed) {
    Workstation workstation() {
        return deployment.workstation();
    }

    String spareHost() {
        return before.spareHosts().get(0);
    }

    String command() {
        return spec.procedure().command(this) + spec.options();
    }

    /** Powers off the hosts whose loss makes the procedure necessary, and reinstalls those that it reuses. */
    List<String> loseHosts() throws Exception {
        List<String> lost = spec.procedure().lostHosts(this);
        for (String host : lost) {
            deployment.powerOff(host);
        }
        for (String host : lost) {
            if (spec.procedure().newHosts(this).contains(host)) {
                deployment.erase(host);
            }
        }
        if (!lost.isEmpty()) {
            Await.that(
                    "the cluster has no leader",
                    Duration.ofMinutes(1),
                    () -> deployment.view().leader().isEmpty());
        }
        return lost;
    }

    /** Checks the completed procedure, and performs the runbook's remaining steps. */
    void verify() throws Exception {
        ClusterView now = deployment.view();
        assertThat(spec.procedure().hasTakenEffect(this, now))
                .as("the procedure has taken effect, in %s", now)
                .isTrue();
        spec.procedure().finish(this);
    }

    /** Runs a script in {@code packaging/lab}. */
    void lab(String... command) throws Exception {
        workstation().note("lab " + String.join(" ", command));
        deployment.lab().require(command);
    }
}
