package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.ClockCheck;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.Expiry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that the operator's own JWT is not about to expire, and that the members agree on its validity. */
final class TokenCheck {

    /** A token with a TTL up to this value was issued for one task, so scheduled jobs cannot depend on it. */
    private static final Duration SHORT_TTL = Duration.ofHours(1);

    private TokenCheck() {}

    static List<DoctorFinding> of(Invocation invocation, List<NodeFacts> nodes) {
        return Stream.concat(
                        of(invocation).or(() -> checkAccepted(invocation, nodes)).stream(),
                        checkMembersAgree(invocation, nodes).stream())
                .toList();
    }

    /** Checks the expiry of the token that this command authenticates with (RFC 7519, section 4.1.4). */
    static Optional<DoctorFinding> of(Invocation invocation) {
        return invocation
                .globalOptions()
                .token(invocation.context(), invocation.environment())
                .flatMap(TokenCheck::expiry)
                .flatMap(Expiry::ofToken)
                .map(expiry -> DoctorFinding.warning(
                                FindingCode.TOKEN,
                                null,
                                expiry.describe("your token"),
                                "scheduled jobs on this machine that use the token will fail",
                                MANUAL.instruct("put a new token in the context's token file or in RAFTKVCTL_TOKEN"))
                        .withPage("health"));
    }

    /** Reports a token that no running node accepts, with which most checks and all repairs fail. */
    static Optional<DoctorFinding> checkAccepted(Invocation invocation, List<NodeFacts> nodes) {
        List<NodeFacts> running = nodes.stream()
                .filter(node -> node.status().isUp() && node.status().http() != null)
                .toList();
        boolean rejected = invocation.hasToken()
                && !running.isEmpty()
                && running.stream()
                        .allMatch(node -> node.config().isEmpty() && rejectsToken(invocation, node.status()));
        return rejected
                ? Optional.of(DoctorFinding.warning(
                        FindingCode.TOKEN,
                        null,
                        "your token is not valid",
                        "the checks that need a token were skipped",
                        COMMAND.run("raftkvctl login --host NODE")
                                .or("or provide another token with --token-file FILE")))
                : Optional.empty();
    }

    /** Detects differing JWT secrets, which {@link SettingsChecks} cannot compare while some members reject the token. */
    static Optional<DoctorFinding> checkMembersAgree(Invocation invocation, List<NodeFacts> nodes) {
        boolean usesJwt = invocation
                .globalOptions()
                .token(invocation.context(), invocation.environment())
                .filter(token -> token.split("\\.", -1).length == 3)
                .isPresent();
        if (!usesJwt || nodes.stream().noneMatch(node -> node.config().isPresent())) {
            return Optional.empty();
        }
        List<String> rejecting = nodes.stream()
                .filter(node -> node.config().isEmpty())
                .map(NodeFacts::status)
                .filter(node -> node.isMember() && node.isUp() && node.http() != null && rejectsToken(invocation, node))
                .map(NodeStatus::id)
                .toList();
        return rejecting.isEmpty()
                ? Optional.empty()
                : Optional.of(DoctorFinding.warning(
                                FindingCode.SETTINGS_DIFFER,
                                null,
                                "your token is rejected only by " + String.join(", ", rejecting)
                                        + ", so the nodes' JWT secrets or clocks differ",
                                "members with different secrets reject each other's requests",
                                SettingsChecks.ALIGN_SECRETS)
                        .withPage("secret"));
    }

    /** Returns false if the node's clock explains the rejection, which has its own finding. */
    private static boolean rejectsToken(Invocation invocation, NodeStatus node) {
        try {
            invocation.agentOf(node).config();
            return false;
        } catch (CtlException e) {
            return !node.reports(ClockCheck.CLOCK_WRONG)
                    && e instanceof AgentException response
                    && response.errorCode() == ErrorCode.UNAUTHENTICATED;
        }
    }

    /** Returns empty for a token that needs no renewal: one without an expiry, or a short-lived token that is still valid. */
    private static Optional<Instant> expiry(String token) {
        String[] parts = token.split("\\.");
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            JsonNode claims = Json.mapper().readTree(Base64.getUrlDecoder().decode(parts[1]));
            long seconds = claims.path("exp").asLong();
            Instant expiry = Instant.ofEpochSecond(seconds);
            boolean shortLived = seconds - claims.path("iat").asLong() <= SHORT_TTL.toSeconds();
            return seconds == 0 || (shortLived && expiry.isAfter(Instant.now()))
                    ? Optional.empty()
                    : Optional.of(expiry);
        } catch (IOException | IllegalArgumentException notAToken) {
            return Optional.empty();
        }
    }
}
