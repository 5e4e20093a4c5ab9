package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An emptied node that asks nobody who answers would wait for ever, or, told to bootstrap, found a second cluster. */
final class JoinOrderPlannerTest {
    private static final Set<String> LOST = Set.of("http://lost:8080");

    private static NodeJoinSettings joiner(String node, String... asks) {
        return new NodeJoinSettings(node, url(node), List.of(asks), "/etc/raftkv/config.yaml");
    }

    private static String url(String node) {
        return "http://" + node + ":8080";
    }

    @Test
    void shouldOrderJoinersAfterTheirJoinTargets() {
        List<NodeJoinSettings> joiners = List.of(
                joiner("c", url("b")), joiner("b", url("lost"), url("a")), joiner("a", url("lost"), url("first")));

        assertThat(JoinOrderPlanner.of(url("first"), joiners, LOST)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldRejectJoinerWithOnlyLostTargetsAndSuggestSetting() {
        assertThatThrownBy(() -> JoinOrderPlanner.of(url("first"), List.of(joiner("a", url("lost"))), LOST))
                .hasMessageContaining("a would be unable to rejoin the cluster")
                .isInstanceOfSatisfying(
                        CtlException.class,
                        e -> assertThat(e.remedy().orElseThrow())
                                .contains("on a, in /etc/raftkv/config.yaml: raft.join_addr: [\"http://first:8080\"]"));
        assertThatThrownBy(() -> JoinOrderPlanner.of(url("first"), List.of(joiner("a")), LOST))
                .hasMessageContaining("has no address");
        assertThatThrownBy(() ->
                        JoinOrderPlanner.of(url("first"), List.of(joiner("a", url("b")), joiner("b", url("a"))), LOST))
                .as("two that ask each other")
                .hasMessageContaining("a would be unable to rejoin");
    }

    @Test
    void shouldTrustAddressesOutsideInventory() {
        assertThat(JoinOrderPlanner.of(url("first"), List.of(joiner("a", "http://balancer:80")), LOST))
                .containsExactly("a");
        assertThat(JoinOrderPlanner.of(
                        url("first"), List.of(new NodeJoinSettings("a", url("a"), null, "its file")), LOST))
                .as("a configuration that could not be read")
                .containsExactly("a");
    }
}
