package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Detects an agent that rejects tokens because of its clock, from the {@code Date} header (RFC 9110, section 6.6.1). */
public final class ClockCheck {
    /** The code of the problem, which an agent cannot report itself. */
    public static final String CLOCK_WRONG = "CLOCK_WRONG";

    /** Agents accept a JWT that was issued this far in their future. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(1);

    private ClockCheck() {}

    /** Returns a single agent's health, including that problem. */
    public static HealthResponse health(AgentClient agent) {
        RequestSender sender = agent.requestsTo(agent.endpoints().get(0));
        HttpReply reply = sender.send(HttpCall.get("/health"), agent.timeout());
        HealthResponse health = sender.json(reply, HealthResponse.class);
        Duration skew = reply.header("date").flatMap(ClockCheck::skew).orElse(Duration.ZERO);
        if (skew.abs().compareTo(SKEW_MAX) <= 0 || !agent.hasToken() || !rejectsToken(agent)) {
            return health;
        }
        String message = "rejects tokens, and its clock is " + HumanDuration.format(skew.abs())
                + (skew.isNegative() ? " behind" : " ahead of") + " this machine's";
        List<HealthProblem> problems = Stream.concat(
                        health.problems().stream(), Stream.of(new HealthProblem(CLOCK_WRONG, message)))
                .toList();
        return HealthResponse.of(health.status(), health.nodeId(), problems, health.votes());
    }

    private static Optional<Duration> skew(String date) {
        try {
            return Optional.of(
                    Duration.between(Instant.now(), DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from)));
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    private static boolean rejectsToken(AgentClient agent) {
        try {
            agent.whoAmI();
            return false;
        } catch (CtlException e) {
            return e instanceof AgentException response && response.errorCode() == ErrorCode.UNAUTHENTICATED;
        }
    }
}
