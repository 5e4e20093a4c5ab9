package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A restored cluster begins with the one node whose own configuration makes it found: any other would wait for ever.
 */
final class BootstrapNodeSelectorTest {
    private static NodeJoinSettings joiner(String node, String... asks) {
        return new NodeJoinSettings(node, url(node), List.of(asks), "/etc/raftkv/config.yaml");
    }

    private static String url(String node) {
        return "http://" + node + ":8080";
    }

    private static BootstrapCandidate founder(String node, String... asks) {
        return new BootstrapCandidate(joiner(node, asks), Optional.of(true), Optional.of(true));
    }

    private static BootstrapCandidate other(String node, String... asks) {
        return new BootstrapCandidate(joiner(node, asks), Optional.of(true), Optional.of(false));
    }

    private static List<String> order(BootstrapCandidate... nodes) {
        return BootstrapNodeSelector.order(List.of(nodes));
    }

    private static void assertRefused(String reason, String remedy, BootstrapCandidate... nodes) {
        assertThatThrownBy(() -> order(nodes))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(CtlException.class, refusal -> {
                    assertThat(refusal.exitCode()).isEqualTo(ExitCode.REFUSED);
                    assertThat(refusal.remedy().orElseThrow()).contains(remedy);
                });
    }

    @Test
    void shouldOrderBootstrapNodeFirst() {
        assertThat(order(other("a", url("b")), other("b", url("c")), founder("c", url("a"))))
                .containsExactly("c", "a", "b");
    }

    @Test
    void shouldTreatNodeWithRaftDisabledAsStandaloneBootstrapNode() {
        BootstrapCandidate alone = new BootstrapCandidate(joiner("a"), Optional.of(false), Optional.of(false));

        assertThat(order(alone)).containsExactly("a");
        assertRefused(
                "a would not join the others",
                "on a, in /etc/raftkv/config.yaml: raft.enabled: true",
                alone,
                founder("b"));
        assertRefused("a would not join the others", "raft.enabled: true", founder("b"), alone);
    }

    @Test
    void shouldRefuseWithoutBootstrapNode() {
        assertRefused("no node is configured to bootstrap", "on a, in", other("a", url("b")), other("b", url("a")));
    }

    /** What it lacks it will say itself when it starts; what is known of the others still counts. */
    @Test
    void shouldFallBackToNodeWithUnreadableConfiguration() {
        BootstrapCandidate unread = new BootstrapCandidate(
                new NodeJoinSettings("b", url("b"), null, "its configuration"), Optional.empty(), Optional.empty());

        assertThat(order(other("a", url("b")), unread)).containsExactly("b", "a");
        assertThat(order(unread, founder("a"))).containsExactly("a", "b");
    }
}
