package io.raftkv.ctl.feature.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node writes a newer on-disk format only after a feature needs it, which then prevents a downgrade. */
final class UpgradePreflightTest {
    private static final Map<String, Integer> INITIAL = Map.of("command", 1, "snapshot", 1);
    private static final Map<String, Integer> TTL = Map.of("command", 2, "snapshot", 2);
    private static final AgentBinaryInfo OLD_BINARY = new AgentBinaryInfo("1.1.0", "a", INITIAL, INITIAL, null);
    private static final AgentBinaryInfo TTL_BINARY = new AgentBinaryInfo("1.2.0", "b", INITIAL, INITIAL, TTL);
    private static final Map<String, Integer> CONSUL = Map.of("command", 3, "snapshot", 3);
    private static final AgentBinaryInfo CONSUL_BINARY = new AgentBinaryInfo("1.2.0", "c", INITIAL, INITIAL, CONSUL);
    private static final VersionResponse FRESH_NODE =
            new VersionResponse("1.2.0", "b", "", "17", "node1", "", 1, INITIAL, INITIAL);

    private final Map<String, String> unreadable = new TreeMap<>();

    @Test
    void shouldAllowDowngradeUntilNewFormatIsUsed() {
        UpgradePreflight.compareFormats("node1", FRESH_NODE, OLD_BINARY, unreadable);
        UpgradePreflight.compareFormats("node1", FRESH_NODE, TTL_BINARY, unreadable);
        UpgradePreflight.compareFormats("node1", FRESH_NODE.withFormats(TTL), TTL_BINARY, unreadable);

        assertThat(unreadable).isEmpty();
    }

    @Test
    void shouldNameConsulApiAsReasonBecauseNoTtlMayHaveBeenUsed() {
        for (AgentBinaryInfo older : List.of(OLD_BINARY, TTL_BINARY)) {
            assertThatExceptionOfType(CtlException.class)
                    .isThrownBy(() ->
                            UpgradePreflight.compareFormats("node1", FRESH_NODE.withFormats(CONSUL), older, unreadable))
                    .withMessageContaining("the Consul API has been enabled")
                    .withMessageNotContaining("TTL");
        }
    }

    @Test
    void shouldRecordFirstFormatVersionThatPreviousBinaryCannotRead() {
        assertThat(UpgradePreflight.firstUnreadable(CONSUL_BINARY, OLD_BINARY::canRead))
                .isEqualTo(TTL);
        assertThat(UpgradePreflight.firstUnreadable(CONSUL_BINARY, TTL_BINARY::canRead))
                .isEqualTo(CONSUL);
        assertThat(UpgradePreflight.firstUnreadable(CONSUL_BINARY, CONSUL_BINARY::canRead))
                .isEmpty();
    }

    @Test
    void shouldWarnOnlyAboutFeaturesThatPreviousBinaryLacks() {
        assertThat(DowngradeBarrier.triggers(OLD_BINARY::canRead))
                .hasValue(
                        "a client uses a TTL or a session, or the Consul API is enabled, or the revision history is enabled, or an etcd client uses a nested transaction");
        assertThat(DowngradeBarrier.triggers(CONSUL_BINARY::canRead))
                .hasValue("the revision history is enabled, or an etcd client uses a nested transaction");
        assertThat(DowngradeBarrier.triggers((format, version) -> true)).isEmpty();
    }

    @Test
    void shouldNameRevisionHistoryAsReasonBecauseConsulApiMayBeDisabled() {
        VersionResponse used = FRESH_NODE.withFormats(Map.of("command", 4, "snapshot", 4));
        for (AgentBinaryInfo older : List.of(OLD_BINARY, CONSUL_BINARY)) {
            assertThatExceptionOfType(CtlException.class)
                    .isThrownBy(() -> UpgradePreflight.compareFormats("node1", used, older, unreadable))
                    .withMessageContaining("the revision history has been enabled")
                    .withMessageNotContaining("Consul");
        }
    }

    /** Tokens also prevent this downgrade, but the error must name the TTL, because revoking them would not help. */
    @Test
    void shouldExplainWhatPreventsDowngradeAndSuggestAlternatives() {
        VersionResponse used = FRESH_NODE.withFormats(TTL).withFormats(Map.of("access", 2));

        assertThatExceptionOfType(CtlException.class)
                .isThrownBy(() -> UpgradePreflight.compareFormats("node1", used, OLD_BINARY, unreadable))
                .withMessageContaining("a TTL or a session has been used")
                .satisfies(refusal -> {
                    assertThat(refusal.exitCode()).isEqualTo(ExitCode.REFUSED);
                    assertThat(refusal.remedy().orElseThrow())
                            .contains("kv export", "before the first TTL or session was used");
                });
    }
}
