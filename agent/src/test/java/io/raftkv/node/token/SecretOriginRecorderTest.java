package io.raftkv.node.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.StoredValue;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the records of which credential issued each token's secret. An origin is <i>traced</i> if its chain of issuers
 * is complete and ends at a login, in which a JWT is exchanged for a token of the same name.
 */
final class SecretOriginRecorderTest {
    private final ReplicatedTokenStore store = new ReplicatedTokenStore("node1", "c", Optional::empty);
    private long nowMillis;

    private SecretOriginRecorder recorder() {
        return new SecretOriginRecorder(store, Clock.fixed(Instant.ofEpochMilli(++nowMillis), ZoneOffset.UTC));
    }

    private static void apply(ReplicatedTokenStore target, List<Mutation> mutations) {
        mutations.forEach(mutation -> target.onApplied(
                mutation.key(), mutation instanceof Mutation.Put put ? new StoredValue(1, put.value()) : null));
    }

    private static Caller jwt(String subject) {
        return new Caller(subject, CallerKind.JWT, List.of(), null, false);
    }

    /** Creates a token whose hash equals its name. */
    private Caller create(String name, Caller issuer) {
        SecretHash secret = new SecretHash(name, 0, null);
        apply(
                store,
                List.of(
                        recorder().issue(name, secret, issuer),
                        ReplicatedTokenStore.put(
                                new StoredToken(name, "c", List.of(), 0, issuer.name(), null, List.of(secret), null))));
        return new Caller(name, CallerKind.TOKEN, List.of(), null, false, name);
    }

    private void revoke(Caller caller) {
        StoredToken token = store.findByName(caller.name()).orElseThrow();
        apply(store, recorder().retire(token, token.secrets()));
        apply(store, List.of(ReplicatedTokenStore.delete(token.name())));
    }

    private SecretOrigin origin(Caller caller) {
        return store.origin(caller.secretHash()).orElseThrow();
    }

    @Test
    void shouldKeepTheChainAfterTheRecordsOfRevokedIssuersArePruned() {
        Caller bob = create("bob", jwt("bob"));
        Caller deploy = create("deploy", bob);
        Caller app = create("app", deploy);
        revoke(deploy);
        assertThat(origin(deploy).token()).isEqualTo("deploy");

        for (int i = 0; i < SecretOriginRecorder.RETIRED_MAX; i++) {
            revoke(create("job" + i, bob));
        }

        assertThat(store.origin("deploy")).isEmpty();
        // The origins of bob and app remain in addition, because their tokens are still valid.
        assertThat(store.origins()).hasSize(SecretOriginRecorder.RETIRED_MAX + 2);
        assertThat(origin(app).issuedBy()).containsExactly("deploy", "bob");
        assertThat(origin(app).traced()).isTrue();
    }

    @Test
    void shouldNeverPruneTheRecordOfARevokedCertificate() {
        Caller bob = create("bob", jwt("bob"));
        String hash = TokenSecretFormat.certificateHash("api");
        List<SecretHash> secrets = List.of(new SecretHash(hash, 0, null));
        apply(store, recorder().retire(new StoredToken("api", "c", List.of(), 0, "bob", null, secrets, null), secrets));

        for (int i = 0; i <= SecretOriginRecorder.RETIRED_MAX; i++) {
            revoke(create("job" + i, bob));
        }

        assertThat(store.origin(hash)).isPresent();
    }

    @Test
    void shouldNotTraceSharedJwtsUnrecordedSecretsOrOverlongChains() {
        assertThat(origin(create("child", create("parent", jwt("operations")))).traced())
                .isFalse();
        assertThat(origin(create("app", new Caller("old", CallerKind.TOKEN, List.of(), null, false, "old")))
                        .traced())
                .isFalse();
        Caller last = create("bob", jwt("bob"));
        for (int i = 0; i <= SecretOriginRecorder.ISSUERS_MAX; i++) {
            last = create("link" + i, last);
        }
        assertThat(origin(last).traced()).isFalse();
    }

    @Test
    void shouldPreserveOriginsAcrossARestore() {
        Caller bob = create("bob", jwt("bob"));
        ReplicatedTokenStore restored = new ReplicatedTokenStore("node1", "c", Optional::empty);

        apply(restored, restored.forNewEpoch(Optional.of(store.list(1, true))));

        assertThat(restored.origin("bob")).contains(origin(bob));
    }

    /** Otherwise, {@code token create} in the clone would overwrite a file whose secret the original still accepts. */
    @Test
    void shouldDropTheOriginsOfTheOriginalsValidSecretsInAClone() {
        Caller bob = create("bob", jwt("bob"));
        ReplicatedTokenStore clone = new ReplicatedTokenStore("node1", "clone", Optional::empty);
        apply(
                clone,
                List.of(
                        ReplicatedTokenStore.put(store.findByName("bob").orElseThrow()),
                        ReplicatedTokenStore.put(origin(bob))));

        apply(clone, clone.forNewEpoch(Optional.empty()));

        assertThat(clone.origins()).isEmpty();
    }

    /** A store that is in use prevents a downgrade to version 1.1, but origins alone must not count as use. */
    @Test
    void shouldNotPreventADowngradeOrRevealHashesByDefault() {
        revoke(create("bob", jwt("bob")));

        assertThat(store.isUsed()).isFalse();
        assertThat(store.list(1, false).origins()).isNull();
    }
}
