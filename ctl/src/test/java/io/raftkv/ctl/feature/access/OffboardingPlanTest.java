package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.ScheduleTokenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which credentials are revoked or rotated when the administrator bob leaves. */
final class OffboardingPlanTest {
    private static final long NOW = 1000;

    private final List<StoredToken> tokens = new ArrayList<>();
    private final List<SecretOrigin> origins = new ArrayList<>();

    /**
     * Adds a token whose hash equals its name. The issuers are the token's issuer, then that issuer's issuer, and so
     * on. Without issuers, the token has no recorded origin.
     */
    private StoredToken token(String name, Role role, String... issuers) {
        StoredToken token = new StoredToken(
                name, "c", List.of(Grant.of(role)), 0, "alice", null, List.of(new SecretHash(name, 0, null)), null);
        tokens.add(token);
        if (issuers.length > 0) {
            origins.add(new SecretOrigin(name, name, List.of(issuers), true, 0));
        }
        return token;
    }

    private StoredToken rotate(StoredToken token, String issuer) {
        StoredToken rotated = token.withSecrets(
                List.of(new SecretHash("new", 0, null), new SecretHash(token.name(), 0, NOW + 1)), null);
        tokens.set(tokens.indexOf(token), rotated);
        origins.add(new SecretOrigin("new", token.name(), List.of(issuer), true, 0));
        return rotated;
    }

    private TokenOrigins current() {
        return new TokenOrigins(new TokensResponse("node1", "c", 1, 0, tokens, List.of(), origins));
    }

    private OffboardingState beginOffboardingBob() {
        OffboardingState state = OffboardingState.begin("c", 1, Set.of(), current());
        state.names().add("bob");
        return state;
    }

    private List<String> plan(OffboardingState state) {
        return new SuspectTokenFinder(state, current(), NOW)
                .all().stream()
                        .map(each -> each.action() + " " + each.token().name() + ": " + each.reason())
                        .toList();
    }

    @Test
    void shouldSelectPersonalIssuedUnknownAndScheduleTokensOnly() {
        token("Bob@laptop", Role.READ, "alice");
        token("bobby@ops", Role.ADMIN, "bobby@ops");
        token("spare", Role.ADMIN, "revoked", "bob@ops");
        token("legacy", Role.WRITE);
        token("backup-main@ops-3f9a0c", Role.BACKUP, "alice");
        token("shop", Role.WRITE, "alice");
        rotate(token("billing", Role.WRITE, "alice"), "bob@ops");

        assertThat(plan(beginOffboardingBob()))
                .containsExactly(
                        "REVOKE spare: issued by bob@ops through revoked",
                        "REVOKE Bob@laptop: personal token",
                        "ROTATE backup-main@ops-3f9a0c: schedule token",
                        "ROTATE billing: issued by bob@ops",
                        "ROTATE legacy: unknown origin");
        assertThat(plan(beginOffboardingBob().withAllTokens())).hasSameSizeAs(tokens);
        assertThat(current().issuedBy("bob@ops", NOW))
                .extracting(StoredToken::name)
                .containsExactly("billing", "spare");
    }

    @Test
    void shouldRotateASelectedTokenOnceAndSuspectTheTokensThatItIssues() {
        StoredToken deploy = token("deploy", Role.ADMIN, "alice");
        OffboardingState state = beginOffboardingBob();
        state.decide(deploy, TokenAction.ROTATE);
        assertThat(plan(state)).containsExactly("ROTATE deploy: selected by name");

        state.decide(rotate(deploy, "alice"), TokenAction.ROTATE);
        token("late", Role.ADMIN, "deploy", "alice");

        assertThat(plan(state))
                .containsExactly("END_OVERLAP deploy: selected by name", "REVOKE late: issued by deploy");
    }

    @Test
    void shouldRepeatAJwtSecretRotationThatBeganBeforeTheOffboarding() {
        String using = "RAFTKV_JWT_SECRET=" + JwtSecretProvisioner.generate(2) + "\n";
        List<String> overlapping = List.of(using + "RAFTKV_JWT_SECRET_ALSO=" + JwtSecretProvisioner.generate(1) + "\n"
                + SecretRotationOperation.OLD_SECRET_MARKER);
        List<SecretRotationPhase> last = List.of(SecretRotationPhase.FORGET);

        // The arguments are the number of the newest secret that bob knows, and whether --finish was given.
        assertThat(JwtSecretOffboarding.rounds(overlapping, 2, false))
                .isEqualTo(Map.of(2, last, 3, List.of(SecretRotationPhase.ACCEPT, SecretRotationPhase.USE)));
        assertThat(JwtSecretOffboarding.rounds(overlapping, 1, true)).isEqualTo(Map.of(2, last));
        assertThat(JwtSecretOffboarding.rounds(List.of(using), 1, true)).isEmpty();
    }

    @Test
    void shouldKeepTheStateAndAPendingSecretAcrossRuns(@TempDir Path home) throws IOException {
        OffboardingDirectory directory = new OffboardingDirectory(home.resolve("offboarding/bob"));
        OffboardingState state = beginOffboardingBob();
        state.decide(token("app", Role.WRITE), TokenAction.ROTATE);
        directory.save(state);
        String secret = directory.pendingSecret("app");

        directory.publishSecret("app", directory.tokenFile("app"));

        assertThat(directory.tokenFile("app")).hasContent(secret);
        assertThat(directory.hasPendingSecret("app")).isFalse();
        assertThat(directory.load("c")).contains(state);
        assertThat(directory.load("another cluster")).isEmpty();
    }

    @Test
    void shouldReplaceAScheduleTokenFileOnlyIfItHoldsTheTokensSecret(@TempDir Path schedules) throws IOException {
        StoredToken token = token("backup-main@ops-3f9a0c", Role.BACKUP)
                .withSecrets(List.of(new SecretHash(TokenSecretFormat.hash("secret"), 0, null)), null);
        Path file = Files.writeString(schedules.resolve(token.name()), "another cluster's secret\n");
        assertThat(ScheduleTokenFiles.replaceableFile(schedules, token)).isEmpty();

        Files.writeString(file, "secret\n");

        assertThat(ScheduleTokenFiles.replaceableFile(schedules, token)).contains(file);
    }

    @Test
    void shouldNeverReplaceACertificateWithASecret() {
        token("apiserver", Role.WRITE);
        token("bob", Role.READ);
        tokens.replaceAll(token -> token.withSecrets(
                List.of(new SecretHash(TokenSecretFormat.certificateHash(token.name()), 0, null)), null));
        OffboardingState state = beginOffboardingBob();
        assertThat(plan(state))
                .containsExactly("REPLACE_CERTIFICATE apiserver: unknown origin", "REVOKE bob: personal token");

        state.decide(tokens.get(0), TokenAction.REVOKE);
        state.decide(tokens.get(1), TokenAction.ROTATE);
        assertThat(plan(state))
                .containsExactly("REVOKE apiserver: selected by name", "REPLACE_CERTIFICATE bob: personal token");
    }
}
