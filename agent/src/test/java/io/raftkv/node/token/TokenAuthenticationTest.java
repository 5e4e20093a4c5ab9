package io.raftkv.node.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.AuthFailureReason;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.Caller;
import io.raftkv.auth.JwtCodec;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.StoredValue;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the expiry, rotation and revocation of credentials against the records that a node has applied. */
final class TokenAuthenticationTest {
    private static final List<Grant> GRANTS = List.of(new Grant(Role.WRITE, "billing/"));
    private static final String OLD = TokenSecretFormat.random();
    private static final String NEW = TokenSecretFormat.random();

    private long nowMillis;
    private final Clock clock = ((InstantSource) () -> Instant.ofEpochMilli(nowMillis)).withZone(ZoneOffset.UTC);
    private final ReplicatedTokenStore store = new ReplicatedTokenStore("node1", "c", Optional::empty);
    private final Authenticator node = Authenticator.create(
            new JwtCodec(List.of(Tokens.SECRET), Optional.empty(), clock), List.of(), store, clock);

    @ParameterizedTest
    @CsvSource({
        // The end of the overlap, the token's expiry, the time at which the old secret stops working, and the reason.
        "100,    , 100, BAD_TOKEN",
        "100, 200, 100, BAD_TOKEN",
        "300, 200, 200, EXPIRED"
    })
    void shouldAcceptARotatedSecretUntilTheOverlapEndsOrTheTokenExpires(
            long overlapEnd, Long expiry, long end, AuthFailureReason reason) throws AuthException {
        storeToken(expiry, secret(NEW, null), secret(OLD, overlapEnd));
        nowMillis = end - 1;
        Caller old = authenticate(OLD);
        Caller current = authenticate(NEW);
        assertThat(List.of(old, current)).extracting(Caller::grants).containsOnly(GRANTS);
        assertThat(List.of(old, current)).extracting(Caller::superseded).containsExactly(true, false);
        assertThat(List.of(old, current)).extracting(Caller::expiresMillis).containsExactly(end, expiry);
        assertThat(node.hasExpired(old)).isFalse();

        nowMillis = end;

        assertThat(node.hasExpired(old)).isTrue();
        assertThat(node.hasExpired(current)).isEqualTo(reason == AuthFailureReason.EXPIRED);
        assertThat(rejection(OLD).failure()).isEqualTo(reason);
        assertThat(rejection(OLD).rejectedCaller().name()).isEqualTo("billing");
    }

    @Test
    void shouldNameARevokedTokenOnlyToTheAuditLog() {
        store.markCaughtUp();
        storeToken(null, secret(OLD, null));
        apply(ReplicatedTokenStore.put(new SecretOrigin(TokenSecretFormat.hash(OLD), "billing", List.of(), false, 0)));
        long changes = node.changeCount();

        apply(ReplicatedTokenStore.delete("billing"));

        assertThat(node.changeCount()).as("the signal to recheck watches").isNotEqualTo(changes);
        assertThat(rejection(OLD)).hasMessage(rejection(NEW).getMessage());
        assertThat(rejection(OLD).rejectedCaller().name()).isEqualTo("billing");
        assertThat(rejection(OLD).rejectedCaller().grants()).isEmpty();
        assertThat(rejection(NEW).rejectedCaller()).isEqualTo(Caller.ANONYMOUS);
    }

    @Test
    void shouldRevokeOnlyTheJwtsThatASubjectHasReceivedSoFar() throws AuthException {
        nowMillis = 20_000;
        apply(ReplicatedTokenStore.put(new JwtRevocation("ann", 10_000)));

        for (String issued : List.of("", ",\"iat\":9", ",\"iat\":10")) {
            assertThat(rejection(Tokens.ofWriter("ann", issued, 60))
                            .rejectedCaller()
                            .name())
                    .isEqualTo("ann");
            assertThat(authenticate(Tokens.ofWriter("bob", issued, 60)).name()).isEqualTo("bob");
        }
        assertThat(authenticate(Tokens.ofWriter("ann", ",\"iat\":11", 60)).name())
                .isEqualTo("ann");
    }

    @Test
    void shouldCallAnUnknownTokenInvalidOnlyAfterCatchingUp() throws AuthException {
        storeToken(null, secret(OLD, null));
        assertThat(node.isCaughtUp()).isFalse();
        assertThat(authenticate(OLD).name()).isEqualTo("billing");
        assertThatThrownBy(() -> authenticate(NEW))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));

        store.markCaughtUp();

        assertThat(node.isCaughtUp()).isTrue();
        assertThat(rejection(NEW).failure()).isEqualTo(AuthFailureReason.BAD_TOKEN);
    }

    @Test
    void shouldAcceptACertificateOnlyForATokenThatWasCreatedForOne() throws AuthException {
        store.markCaughtUp();
        storeToken(null, secret(OLD, null));
        assertThatThrownBy(() -> node.authenticateCertificate("billing"))
                .hasMessageContaining("token create billing --certificate");

        storeToken(null, new SecretHash(TokenSecretFormat.certificateHash("billing"), 0, null));

        assertThat(node.authenticateCertificate("billing").grants()).isEqualTo(GRANTS);
        assertThat(rejection("certificate:billing").failure()).isEqualTo(AuthFailureReason.BAD_TOKEN);
    }

    @Test
    void shouldListATokensLastSuccessfulUse() throws AuthException {
        storeToken(200_000L, secret(OLD, null));
        nowMillis = 100_000;
        authenticate(OLD);
        nowMillis = 200_000;

        assertThat(rejection(OLD).failure()).isEqualTo(AuthFailureReason.EXPIRED);
        assertThat(store.list(0, false).tokens())
                .extracting(StoredToken::lastUsedMs)
                .containsExactly(100_000L);
    }

    private Caller authenticate(String credential) throws AuthException {
        return node.authenticate("Bearer " + credential);
    }

    private AuthException rejection(String credential) {
        return catchThrowableOfType(AuthException.class, () -> authenticate(credential));
    }

    private static SecretHash secret(String secret, Long untilMillis) {
        return new SecretHash(TokenSecretFormat.hash(secret), 0, untilMillis);
    }

    private void storeToken(Long expiresMillis, SecretHash... secrets) {
        apply(ReplicatedTokenStore.put(
                new StoredToken("billing", "c", GRANTS, 0, "ann", expiresMillis, List.of(secrets), null)));
    }

    private void apply(Mutation mutation) {
        store.onApplied(mutation.key(), mutation instanceof Mutation.Put put ? new StoredValue(1, put.value()) : null);
    }
}
