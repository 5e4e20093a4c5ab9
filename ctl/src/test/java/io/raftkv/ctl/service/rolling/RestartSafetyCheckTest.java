package io.raftkv.ctl.service.rolling;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a restart is refused if the node's next JWT secrets would be incompatible with those of all running nodes.
 * Each letter is a secret: {@code AB} is a node that signs with A and also accepts B. A rotation goes through the
 * phases A, AB, BA and B. Each row lists the running nodes, and then the restarted node's next secrets.
 */
final class RestartSafetyCheckTest {
    private static ConfigResponse node(String secrets) {
        return new ConfigResponse(
                "node1",
                "/etc/raftkv/config.yaml",
                List.of(
                        new ReportedSetting("auth.jwt_secret", secrets.substring(0, 1), "environment", "", false),
                        new ReportedSetting(
                                "auth.jwt_secret_also",
                                secrets.length() > 1 ? secrets.substring(1) : null,
                                "",
                                "",
                                false)),
                List.of());
    }

    private static void checkRestart(String running, String next) {
        RestartSafetyCheck.requireSecrets(
                node(next),
                Stream.of(running.split(" ")).map(RestartSafetyCheckTest::node).toList());
    }

    @ParameterizedTest
    @CsvSource({"A A A, A", "A A A, AB", "AB AB AB, BA", "BA BA BA, B", "X A A, A"})
    void shouldAllowEachRotationPhaseAndRepairOfWrongSecret(String running, String next) {
        assertThatCode(() -> checkRestart(running, next)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"A A A, B", "A A A, BA", "AB AB AB, B", "A, B"})
    void shouldRefuseToSkipRotationPhase(String running, String next) {
        assertThatThrownBy(() -> checkRestart(running, next)).hasMessageContaining("a different auth.jwt_secret");
    }
}
