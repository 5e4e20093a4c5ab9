package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that a restored cluster starts with the node that is configured to bootstrap. Any other node would wait
 * indefinitely for a cluster to join.
 */
final class BootstrapNodeSelectorTest {
    private static NodeJoinSettings joinSettings(String node, String... joinAddresses) {
        return new NodeJoinSettings(node, url(node), List.of(joinAddresses), "/etc/raftkv/config.yaml");
    }

    private static String url(String node) {
        return "http://" + node + ":8080";
    }

    private static BootstrapCandidate bootstrapNode(String node, String... joinAddresses) {
        return new BootstrapCandidate(joinSettings(node, joinAddresses), Optional.of(true), Optional.of(true));
    }

    private static BootstrapCandidate joiningNode(String node, String... joinAddresses) {
        return new BootstrapCandidate(joinSettings(node, joinAddresses), Optional.of(true), Optional.of(false));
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
        assertThat(order(joiningNode("a", url("b")), joiningNode("b", url("c")), bootstrapNode("c", url("a"))))
                .containsExactly("c", "a", "b");
    }

    @Test
    void shouldTreatNodeWithRaftDisabledAsStandaloneBootstrapNode() {
        BootstrapCandidate standalone =
                new BootstrapCandidate(joinSettings("a"), Optional.of(false), Optional.of(false));

        assertThat(order(standalone)).containsExactly("a");
        assertRefused(
                "a would not join the others",
                "on a, in /etc/raftkv/config.yaml: raft.enabled: true",
                standalone,
                bootstrapNode("b"));
        assertRefused("a would not join the others", "raft.enabled: true", bootstrapNode("b"), standalone);
    }

    @Test
    void shouldRefuseWithoutBootstrapNode() {
        assertRefused(
                "no node is configured to bootstrap",
                "on a, in",
                joiningNode("a", url("b")),
                joiningNode("b", url("a")));
    }

    /**
     * A node with an unreadable configuration reports any problem when it starts. A node that is known to bootstrap is
     * still preferred.
     */
    @Test
    void shouldFallBackToNodeWithUnreadableConfiguration() {
        BootstrapCandidate unreadable = new BootstrapCandidate(
                new NodeJoinSettings("b", url("b"), null, "its configuration"), Optional.empty(), Optional.empty());

        assertThat(order(joiningNode("a", url("b")), unreadable)).containsExactly("b", "a");
        assertThat(order(unreadable, bootstrapNode("a"))).containsExactly("a", "b");
    }
}
