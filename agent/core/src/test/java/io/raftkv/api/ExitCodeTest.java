package io.raftkv.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins the exit codes in {@code agent/docs/exit-codes.md}, because scripts rely on them. */
final class ExitCodeTest {
    private static final Map<ErrorCode, Integer> EXIT_CODE_BY_ERROR = new EnumMap<>(Map.ofEntries(
            Map.entry(ErrorCode.BAD_REQUEST, 2),
            Map.entry(ErrorCode.UNAUTHENTICATED, 5),
            Map.entry(ErrorCode.FORBIDDEN, 5),
            Map.entry(ErrorCode.KEY_NOT_FOUND, 4),
            Map.entry(ErrorCode.NODE_NOT_FOUND, 4),
            Map.entry(ErrorCode.TOKEN_NOT_FOUND, 4),
            Map.entry(ErrorCode.UNKNOWN_PATH, 1),
            Map.entry(ErrorCode.METHOD_NOT_ALLOWED, 1),
            Map.entry(ErrorCode.CONFLICT, 6),
            Map.entry(ErrorCode.QUORUM_AT_RISK, 6),
            Map.entry(ErrorCode.NO_CONTINUATION, 6),
            Map.entry(ErrorCode.LEASE_HELD, 9),
            Map.entry(ErrorCode.LEASE_LOST, 9),
            Map.entry(ErrorCode.COMPACTED, 6),
            Map.entry(ErrorCode.CONDITION_FAILED, 6),
            Map.entry(ErrorCode.TOO_LARGE, 2),
            Map.entry(ErrorCode.UNSUPPORTED_BODY, 2),
            Map.entry(ErrorCode.RATE_LIMITED, 1),
            Map.entry(ErrorCode.INTERNAL, 1),
            Map.entry(ErrorCode.OVERLOADED, 1),
            Map.entry(ErrorCode.NOT_READY, 1),
            Map.entry(ErrorCode.DRAINING, 1),
            Map.entry(ErrorCode.SUPERSEDED, 6),
            Map.entry(ErrorCode.SESSION_LOST, 9),
            Map.entry(ErrorCode.NOT_SUPPORTED, 6),
            Map.entry(ErrorCode.NO_LEADER, 7),
            Map.entry(ErrorCode.OUTCOME_UNKNOWN, 8),
            Map.entry(ErrorCode.TIMEOUT, 8),
            Map.entry(ErrorCode.NO_SPACE, 6)));

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void shouldMapEveryAgentError(ErrorCode code) {
        assertThat(ExitCode.of(code).value()).isEqualTo(EXIT_CODE_BY_ERROR.get(code));
    }

    @Test
    void shouldKeepDocumentedExitCodes() {
        assertThat(ExitCode.values())
                .extracting(ExitCode::value)
                .containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 130);
    }

    @Test
    void shouldKeepDocumentedAgentExitCodes() {
        assertThat(AgentExitCode.values())
                .extracting(AgentExitCode::value)
                .containsExactly(0, 1, 2, 4, 6, 9, 10, 11, 12, 13, 14, 70, 75, 129, 130, 137, 143);
    }
}
