package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The time that remains until a token or certificate expires, which is negative once it has expired. */
public record Expiry(Duration remaining) {
    public static final Remedy ROTATE_TOKEN =
            ActionKind.INSPECT.run("raftkvctl token list").then(ActionKind.COMMAND.run("raftkvctl token rotate NAME"));

    private static final Duration TOKEN_NOTICE = Duration.ofDays(14);

    /** Returns the earliest expiry of the tokens that a node's clients use, if it is near. */
    public static Optional<Expiry> ofTokenInUse(MetricsSample metrics) {
        return metrics.min("raftkv_token_expiry_timestamp_seconds")
                .filter(seconds -> seconds > 0)
                .flatMap(seconds -> ofToken(Instant.ofEpochSecond(Math.round(seconds))));
    }

    /** Returns empty unless the token expires soon enough for a warning. */
    public static Optional<Expiry> ofToken(Instant end) {
        return Optional.of(Duration.between(Instant.now(), end))
                .filter(left -> left.compareTo(TOKEN_NOTICE) < 0)
                .map(Expiry::new);
    }

    public String describe(String subject) {
        return subject + (remaining.isNegative() ? " has expired" : " expires in " + HumanDuration.format(remaining));
    }
}
