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

final class UpgradePreflightTest {
    private static final Map<String, Integer> FIRST = Map.of("command", 1, "snapshot", 1);
    private static final Map<String, Integer> TIMED = Map.of("command", 2, "snapshot", 2);
    private static final AgentBinaryInfo EARLIER = new AgentBinaryInfo("1.1.0", "a", FIRST, FIRST, null);
    private static final AgentBinaryInfo LATER = new AgentBinaryInfo("1.2.0", "b", FIRST, FIRST, TIMED);
    private static final Map<String, Integer> CONSUL = Map.of("command", 3, "snapshot", 3);
    private static final AgentBinaryInfo LATEST = new AgentBinaryInfo("1.2.0", "c", FIRST, FIRST, CONSUL);
    private static final VersionResponse UNUSED =
            new VersionResponse("1.2.0", "b", "", "17", "node1", "", 1, FIRST, FIRST);

    private final Map<String, String> unreadable = new TreeMap<>();

    @Test
    void shouldAllowDowngradeUntilNewFormatIsUsed() {
        UpgradePreflight.compareFormats("node1", UNUSED, EARLIER, unreadable);
        UpgradePreflight.compareFormats("node1", UNUSED, LATER, unreadable);
        UpgradePreflight.compareFormats("node1", UNUSED.withFormats(TIMED), LATER, unreadable);

        assertThat(unreadable).isEmpty();
    }

    @Test
    void shouldNameConsulApiAsReasonBecauseNoTtlMayHaveBeenUsed() {
        for (AgentBinaryInfo older : List.of(EARLIER, LATER)) {
            assertThatExceptionOfType(CtlException.class)
                    .isThrownBy(() ->
                            UpgradePreflight.compareFormats("node1", UNUSED.withFormats(CONSUL), older, unreadable))
                    .withMessageContaining("the Consul API has been enabled")
                    .withMessageNotContaining("TTL");
        }
    }

    @Test
    void shouldRecordFirstFormatVersionThatPreviousBinaryCannotRead() {
        assertThat(UpgradePreflight.firstUnreadable(LATEST, EARLIER::canRead)).isEqualTo(TIMED);
        assertThat(UpgradePreflight.firstUnreadable(LATEST, LATER::canRead)).isEqualTo(CONSUL);
        assertThat(UpgradePreflight.firstUnreadable(LATEST, LATEST::canRead)).isEmpty();
    }

    @Test
    void shouldWarnOnlyAboutFeaturesThatPreviousBinaryLacks() {
        assertThat(DowngradeBarrier.triggers(EARLIER::canRead))
                .hasValue(
                        "a client uses a TTL or a session, or the Consul API is enabled, or the revision history is enabled, or an etcd client uses a nested transaction");
        assertThat(DowngradeBarrier.triggers(LATEST::canRead))
                .hasValue("the revision history is enabled, or an etcd client uses a nested transaction");
        assertThat(DowngradeBarrier.triggers((format, version) -> true)).isEmpty();
    }

    @Test
    void shouldNameRevisionHistoryAsReasonBecauseConsulApiMayBeDisabled() {
        VersionResponse used = UNUSED.withFormats(Map.of("command", 4, "snapshot", 4));
        for (AgentBinaryInfo older : List.of(EARLIER, LATEST)) {
            assertThatExceptionOfType(CtlException.class)
                    .isThrownBy(() -> UpgradePreflight.compareFormats("node1", used, older, unreadable))
                    .withMessageContaining("the revision history has been enabled")
                    .withMessageNotContaining("Consul");
        }
    }

    /** Tokens are in the way too, but revoking them would not help. */
    @Test
    void shouldExplainWhatPreventsDowngradeAndSuggestAlternatives() {
        VersionResponse used = UNUSED.withFormats(TIMED).withFormats(Map.of("access", 2));

        assertThatExceptionOfType(CtlException.class)
                .isThrownBy(() -> UpgradePreflight.compareFormats("node1", used, EARLIER, unreadable))
                .withMessageContaining("a TTL or a session has been used")
                .satisfies(refusal -> {
                    assertThat(refusal.exitCode()).isEqualTo(ExitCode.REFUSED);
                    assertThat(refusal.remedy().orElseThrow())
                            .contains("kv export", "before the first TTL or session was used");
                });
    }
}
