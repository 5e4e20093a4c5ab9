package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.LoginService;
import io.raftkv.ctl.service.credentials.ScheduleTokenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Plans and performs the token changes of an offboarding.
 *
 * @param overlap how long replaced secrets stay valid; zero also ends earlier overlaps
 */
record TokenOffboarding(
        Invocation invocation, OffboardingState state, OffboardingDirectory directory, Duration overlap) {

    /** Reads the tokens from the most up-to-date member. */
    static TokenOrigins fetch(ClusterSecurity cluster) {
        List<TokensResponse> responses =
                Parallel.map(cluster.members(), member -> member.agent().tokens(true));
        return new TokenOrigins(Collections.max(responses, Comparator.comparingLong(TokensResponse::revision)));
    }

    SuspectTokenFinder finder(TokenOrigins origins) {
        return new SuspectTokenFinder(state, origins, System.currentTimeMillis());
    }

    List<OffboardingTask> tasks(TokenOrigins origins, String loginNode) throws IOException {
        List<OffboardingTask> tasks = new ArrayList<>();
        if (needsLogin(origins)) {
            tasks.add(login(loginNode));
        }
        for (SuspectToken suspect : suspects(origins)) {
            StoredToken token = suspect.token();
            String label = token.name() + " (" + GrantFormat.describe(token.grants()) + "; " + suspect.reason() + ")";
            if (suspect.action() == TokenAction.REVOKE) {
                tasks.add(new OffboardingTask(
                        "revoke the token " + label, () -> apply(agents -> agents.revokeToken(token.name(), false))));
            } else if (suspect.action() == TokenAction.ROTATE) {
                Path file = ScheduleTokenFiles.replaceableFile(ScheduleTokenFiles.DIRECTORY, token)
                        .orElse(directory.tokenFile(token.name()));
                tasks.add(
                        new OffboardingTask("rotate the token " + label + " into " + file, () -> rotate(token, file)));
            } else if (overlap.isZero()) {
                tasks.add(new OffboardingTask(
                        "invalidate the previous secret of " + label,
                        () -> setSecret(token, token.secrets().get(0).sha256())));
            }
        }
        return tasks;
    }

    /** Returns the task that revokes the person's JWTs, which would otherwise last as long as the old JWT secret. */
    OffboardingTask jwtRevocation(TokenOrigins origins) {
        Set<String> subjects = new TreeSet<>(state.names());
        origins.names().stream().filter(state::belongsToPerson).forEach(subjects::add);
        return new OffboardingTask(
                "revoke the JWTs for " + String.join(", ", subjects),
                () -> subjects.forEach(subject -> apply(agents -> agents.revokeToken(subject, true))));
    }

    List<String> consequences(TokenOrigins origins) {
        List<String> lines = new ArrayList<>();
        for (SuspectToken suspect : suspects(origins)) {
            StoredToken token = suspect.token();
            if (suspect.action() == TokenAction.REVOKE) {
                if ((token.usesCertificate() || !state.belongsToPerson(token.name()))
                        && !token.hasExpired(System.currentTimeMillis())) {
                    lines.add("LOCKED OUT: every client of " + token.name()
                            + command("; if an application uses it, add --rotate %s", token.name()));
                }
            } else if (overlap.isZero()) {
                lines.add("LOCKED OUT: every client of " + token.name()
                        + (suspect.action() == TokenAction.ROTATE
                                ? ", until it has the new secret"
                                : " that still uses the previous secret"));
            } else if (suspect.action() == TokenAction.ROTATE) {
                boolean overlapping = token.secrets().stream()
                        .skip(1)
                        .anyMatch(secret -> secret.untilMs() > System.currentTimeMillis());
                lines.add("the current secret of " + token.name()
                        + (token.grantsAdmin() ? " keeps ADMIN access" : " stays valid")
                        + " for up to " + HumanDuration.format(overlap)
                        + (overlapping ? ", but its previous secret expires now" : "")
                        + command("; if no application uses it, add --revoke %s", token.name()));
            }
        }
        SuspectTokenFinder finder = finder(origins);
        origins.tokens().stream()
                .filter(token -> token.grantsAdmin() && finder.check(token).isEmpty())
                .map(StoredToken::name)
                .reduce((list, next) -> list + ", " + next)
                .ifPresent(list ->
                        lines.add("these admin tokens stay valid; check that you know who holds each: " + list));
        return lines;
    }

    /** Describes the client certificates that the operator must replace. */
    List<String> manualRotations(TokenOrigins origins) {
        return finder(origins).all().stream()
                .filter(suspect -> suspect.action() == TokenAction.REPLACE_CERTIFICATE)
                .map(
                        suspect -> "the token " + suspect.token().name() + " (" + suspect.reason()
                                + ") stays valid; if the person had its certificate's key or the etcd client CA's key, replace both: raftkvctl runbook show kubernetes")
                .toList();
    }

    /** Describes the new secrets that the operator must still distribute. */
    List<String> deliveries(TokenOrigins origins) {
        List<String> lines = new ArrayList<>();
        for (StoredToken token : origins.tokens()) {
            Path file = directory.tokenFile(token.name());
            if (state.issued().contains(token.secrets().get(0).sha256()) && Files.exists(file)) {
                lines.add("copy " + file + " to "
                        + (ScheduleTokenFiles.isScheduleToken(token)
                                ? ScheduleTokenFiles.DIRECTORY.resolve(token.name()) + " on the schedule's machine"
                                : "every client of " + token.name())
                        + (token.secrets().size() > 1
                                ? " before "
                                        + TokenExpiryOption.formatExpiry(
                                                token.secrets().get(1).untilMs())
                                : ""));
            }
        }
        return lines;
    }

    /** Includes interrupted rotations. Excludes manual rotations, and the operator's token if a login replaces it. */
    private List<SuspectToken> suspects(TokenOrigins origins) {
        Map<String, SuspectToken> suspects = new LinkedHashMap<>();
        finder(origins).all().forEach(suspect -> suspects.put(suspect.token().name(), suspect));
        for (StoredToken token : origins.tokens()) {
            if (directory.hasPendingSecret(token.name())
                    && state.issued().contains(token.secrets().get(0).sha256())) {
                suspects.put(token.name(), new SuspectToken(token, TokenAction.ROTATE, "interrupted rotation"));
            }
        }
        if (needsLogin(origins)) {
            suspects.remove(invocation.login().personalTokenName());
        }
        suspects.values().removeIf(suspect -> suspect.action() == TokenAction.REPLACE_CERTIFICATE);
        return List.copyOf(suspects.values());
    }

    private boolean needsLogin(TokenOrigins origins) {
        return ownHash().filter(finder(origins)::isSafe).isEmpty();
    }

    private Optional<String> ownHash() {
        return invocation
                .globalOptions()
                .token(invocation.context(), invocation.environment())
                .map(TokenSecretFormat::hash);
    }

    /** Returns the task that replaces the operator's credential, so that new secrets do not inherit its origin. */
    private OffboardingTask login(String node) {
        LoginService login = invocation.login();
        String name = login.personalTokenName();
        if (state.belongsToPerson(name)) {
            throw CtlException.refused(
                    "you are " + name + ", and cannot offboard yourself",
                    "run this command from another administrator's account");
        }
        if (invocation.globalOptions().tokenFile(invocation.environment()).isPresent()
                || !invocation.environment().getOrDefault("RAFTKVCTL_TOKEN", "").isBlank()) {
            throw CtlException.refused(
                    "the token that you specified would become invalid during the offboarding",
                    "omit --token-file, and unset RAFTKVCTL_TOKEN_FILE and RAFTKVCTL_TOKEN\nthen: raftkvctl login"
                            + command(" --host %s", node));
        }
        return new OffboardingTask("log in again as " + name + ", because your own token is affected", () -> {
            if (!login.viaHost(invocation.node(node)).kind().equals("token")) {
                throw CtlException.refused("the cluster could not store your new token", "raftkvctl status");
            }
            invocation.reloadContext();
            state.issued().add(ownHash().orElseThrow());
            directory.save(state);
        });
    }

    private void rotate(StoredToken token, Path file) throws IOException {
        String hash = TokenSecretFormat.hash(directory.pendingSecret(token.name()));
        state.issued().add(hash);
        directory.save(state);
        setSecret(token, hash);
        directory.publishSecret(token.name(), file);
    }

    private void setSecret(StoredToken token, String hash) {
        Long expiryMillis = TokenExpiryOption.renewedExpiryMillis(token);
        apply(agents ->
                agents.rotateToken(new RotateTokenRequest(token.name(), hash, overlap.toMillis(), expiryMillis)));
    }

    private void apply(Function<AgentClient, TokenChangeResponse> change) {
        List<String> behind = TokenCommand.apply(invocation, change).behind();
        if (!behind.isEmpty()) {
            throw CtlException.failure(
                    "the token change is not confirmed by " + String.join(", ", behind), "raftkvctl status");
        }
    }
}
