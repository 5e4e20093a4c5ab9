package io.raftkv.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.token.ReplicatedTokenStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the validation of JWTs, and of the cluster token with which members authenticate to each other. The node's
 * clock is fixed at the Unix time 1800000000.
 */
final class AuthenticatorTest {
    private static final String HEADER = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";
    private static final String VALID_JWT = Tokens.of("admin");
    private static final String CLUSTER_TOKEN = "the-token-of-the-cluster";

    private final Authenticator authenticator = Tokens.authenticator(CLUSTER_TOKEN);

    static Stream<Arguments> invalidCredentials() {
        String[] parts = VALID_JWT.split("\\.");
        String claims = Tokens.claims("admin", Tokens.FUTURE);
        return Stream.of(
                bad("one letter", AuthFailureReason.BAD_TOKEN, "Bearer x"),
                bad("not a JWT", AuthFailureReason.BAD_TOKEN, "Bearer hello"),
                bad("another scheme", AuthFailureReason.BAD_TOKEN, "Basic YWRtaW46YWRtaW4="),
                bad("no scheme", AuthFailureReason.BAD_TOKEN, VALID_JWT),
                bad("two parts", AuthFailureReason.BAD_TOKEN, "Bearer " + parts[0] + "." + parts[1]),
                bad("no signature", AuthFailureReason.BAD_TOKEN, "Bearer " + parts[0] + "." + parts[1] + "."),
                bad("four parts", AuthFailureReason.BAD_TOKEN, "Bearer " + VALID_JWT + ".x"),
                bad(
                        "truncated signature",
                        AuthFailureReason.BAD_TOKEN,
                        "Bearer " + VALID_JWT.substring(0, VALID_JWT.length() - 4)),
                bad(
                        "claims changed",
                        AuthFailureReason.BAD_TOKEN,
                        "Bearer " + parts[0] + "."
                                + Tokens.encode(Tokens.claims("admin", Tokens.FUTURE + 1)
                                        .getBytes())
                                + "." + parts[2]),
                bad("another secret", AuthFailureReason.BAD_TOKEN, token(HEADER, claims, Tokens.SECRET + "x")),
                bad(
                        "alg none",
                        AuthFailureReason.BAD_TOKEN,
                        "Bearer " + Tokens.encode("{\"alg\":\"none\"}".getBytes()) + "." + parts[1] + "."),
                bad(
                        "alg None, signed",
                        AuthFailureReason.BAD_TOKEN,
                        token("{\"alg\":\"None\",\"typ\":\"JWT\"}", claims, Tokens.SECRET)),
                bad(
                        "alg HS512",
                        AuthFailureReason.BAD_TOKEN,
                        "Bearer " + Tokens.signed("{\"alg\":\"HS512\"}", claims, Tokens.SECRET, "HmacSHA512")),
                bad("alg RS256", AuthFailureReason.BAD_TOKEN, token("{\"alg\":\"RS256\"}", claims, Tokens.SECRET)),
                bad("no alg", AuthFailureReason.BAD_TOKEN, token("{\"typ\":\"JWT\"}", claims, Tokens.SECRET)),
                bad("header is not JSON", AuthFailureReason.BAD_TOKEN, token("alg", claims, Tokens.SECRET)),
                bad("claims are not JSON", AuthFailureReason.BAD_TOKEN, token(HEADER, "admin", Tokens.SECRET)),
                bad(
                        "no expiry",
                        AuthFailureReason.BAD_TOKEN,
                        token(HEADER, "{\"sub\":\"ann\",\"role\":\"admin\"}", Tokens.SECRET)),
                bad(
                        "expiry null",
                        AuthFailureReason.BAD_TOKEN,
                        token(HEADER, "{\"sub\":\"ann\",\"role\":\"admin\",\"exp\":null}", Tokens.SECRET)),
                bad(
                        "expiry is not a number",
                        AuthFailureReason.BAD_TOKEN,
                        token(HEADER, "{\"sub\":\"ann\",\"role\":\"admin\",\"exp\":\"never\"}", Tokens.SECRET)),
                bad(
                        "expired",
                        AuthFailureReason.EXPIRED,
                        token(HEADER, Tokens.claims("admin", 1_799_999_999L), Tokens.SECRET)),
                bad(
                        "not yet valid",
                        AuthFailureReason.BAD_TOKEN,
                        token(
                                HEADER,
                                "{\"sub\":\"ann\",\"role\":\"admin\",\"exp\":1800003600,\"nbf\":1800001800}",
                                Tokens.SECRET)),
                bad(
                        "no subject",
                        AuthFailureReason.BAD_TOKEN,
                        token(HEADER, "{\"role\":\"admin\",\"exp\":1800003600}", Tokens.SECRET)),
                bad(
                        "no role",
                        AuthFailureReason.FORBIDDEN,
                        token(HEADER, "{\"sub\":\"ann\",\"exp\":1800003600}", Tokens.SECRET)),
                bad(
                        "unknown role",
                        AuthFailureReason.FORBIDDEN,
                        token(HEADER, Tokens.claims("root", Tokens.FUTURE), Tokens.SECRET)),
                bad(
                        "role in capitals",
                        AuthFailureReason.FORBIDDEN,
                        token(HEADER, Tokens.claims("ADMIN", Tokens.FUTURE), Tokens.SECRET)),
                bad(
                        "role public",
                        AuthFailureReason.FORBIDDEN,
                        token(HEADER, Tokens.claims("public", Tokens.FUTURE), Tokens.SECRET)),
                bad(
                        "role as a list",
                        AuthFailureReason.FORBIDDEN,
                        token(HEADER, "{\"sub\":\"ann\",\"role\":[\"admin\"],\"exp\":1800003600}", Tokens.SECRET)),
                bad("oversized", AuthFailureReason.BAD_TOKEN, "Bearer " + VALID_JWT + "A".repeat(10_000)),
                bad("unknown token", AuthFailureReason.BAD_TOKEN, "Bearer key-2"),
                bad("half the cluster token", AuthFailureReason.BAD_TOKEN, "Bearer the-token-of"));
    }

    private static String token(String header, String claims, String secret) {
        return "Bearer " + Tokens.signed(header, claims, secret);
    }

    private static Arguments bad(String description, AuthFailureReason failure, String header) {
        return Arguments.of(description, failure, header);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidCredentials")
    void shouldRejectInvalidCredentials(String description, AuthFailureReason failure, String header) {
        assertThatThrownBy(() -> authenticator.authenticate(header))
                .as(description)
                .isInstanceOfSatisfying(
                        AuthException.class, e -> assertThat(e.failure()).isEqualTo(failure))
                .extracting(Throwable::getMessage)
                .asString()
                .doesNotContain(Tokens.SECRET)
                .doesNotContain(VALID_JWT);
    }

    @ParameterizedTest
    @CsvSource({"admin, ADMIN", "write, WRITE", "read, READ"})
    void shouldAcceptValidTokens(String claim, Role role) throws AuthException {
        Caller caller = authenticator.authenticate("Bearer " + Tokens.of(claim));
        assertThat(caller.name()).isEqualTo("ann");
        assertThat(caller.grants()).containsExactly(Grant.of(role));
        assertThat(authenticator.authenticate("bearer  " + Tokens.of(claim))).isEqualTo(caller);
    }

    /** The issuer's clock may be ahead of the node's clock, which shows 1800000000. */
    @ParameterizedTest
    @CsvSource({"iat, 1800000060, true", "nbf, 1800000060, true", "iat, 1800000061, false", "nbf, 1800000061, false"})
    void shouldTolerateOneMinuteOfClockSkew(String claim, long time, boolean accepted) throws AuthException {
        String claims = "{\"sub\":\"ann\",\"role\":\"read\",\"exp\":1800003600,\"" + claim + "\":" + time + "}";
        String token = token(HEADER, claims, Tokens.SECRET);
        if (accepted) {
            assertThat(authenticator.authenticate(token).name()).isEqualTo("ann");
        } else {
            assertThatThrownBy(() -> authenticator.authenticate(token))
                    .isInstanceOf(AuthException.class)
                    .hasMessageContaining("not valid yet");
        }
    }

    @Test
    void shouldIdentifyMembersByTokenEvenWhenAuthIsDisabled() throws AuthException {
        Authenticator off = Authenticator.disabled(List.of("the-new-token-of-the-cluster", CLUSTER_TOKEN));

        assertThat(authenticator.authenticate("Bearer " + CLUSTER_TOKEN).grants())
                .isEmpty();
        assertThat(off.isMember("Bearer " + CLUSTER_TOKEN)).isTrue();
        assertThat(off.isMember("Bearer " + VALID_JWT)).isFalse();
        assertThat(off.isMember(null)).isFalse();
        assertThat(Authenticator.disabled(List.of()).isMember(null))
                .as("without a cluster token, every caller counts as a member")
                .isTrue();
    }

    @Test
    void shouldAllowEverythingWhenAuthIsDisabled() throws AuthException {
        Authenticator off = Authenticator.disabled(List.of());

        assertThat(off.enabled()).isFalse();
        assertThat(off.authenticateCertificate("unknown").hasRole(Role.ADMIN)).isTrue();
        assertThat(off.authenticate(null).hasRole(Role.ADMIN)).isTrue();
        assertThat(off.authenticate("Bearer nonsense").hasRole(Role.ADMIN)).isTrue();
    }

    @Test
    void shouldTreatOnlyUncachedJwtsAsExpensiveToVerify() throws AuthException {
        assertThat(authenticator.isExpensiveToVerify("Bearer " + VALID_JWT)).isTrue();

        authenticator.authenticate("Bearer " + VALID_JWT);

        assertThat(List.of(VALID_JWT, CLUSTER_TOKEN, TokenSecretFormat.random(), "two.parts", ".no.header"))
                .noneMatch(credential -> authenticator.isExpensiveToVerify("Bearer " + credential));
    }

    @Test
    void shouldNameTheRequiredAndGrantedRolesInADenial() throws AuthException {
        Caller member = authenticator.authenticate("Bearer " + CLUSTER_TOKEN);
        Caller reader = authenticator.authenticate("Bearer " + Tokens.of("read"));

        assertThat(Authenticator.missingRole(member, Role.ADMIN)).hasMessageContainingAll("admin", "member");
        assertThat(Authenticator.missingRole(reader, Role.ADMIN)).hasMessageContainingAll("admin", "read");
    }

    /** A fenced node, such as a removed one, receives no new tokens, so an unknown token may be valid. */
    @Test
    void shouldReportTheFenceInsteadOfCallingAnUnknownTokenInvalid() {
        ServingGate gate = new ServingGate();
        ReplicatedTokenStore store = new ReplicatedTokenStore("node1", "c", gate::fenceRejection);
        store.markCaughtUp();
        Authenticator node = Tokens.authenticator(store);
        String unknown = "Bearer " + TokenSecretFormat.random();
        assertThatThrownBy(() -> node.authenticate(unknown)).isInstanceOf(AuthException.class);

        gate.close(NotServingReason.REMOVED, new HealthProblem("removed", "this node was removed"));

        assertThatThrownBy(() -> node.authenticate(unknown))
                .isInstanceOf(ApiException.class)
                .hasMessage("this node was removed");
    }
}
