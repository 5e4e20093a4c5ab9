package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.auth.Tokens;
import io.raftkv.config.Secret;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The HTTP port serves etcd's RPCs only to members that forward them. A member identifies itself with a proof, which is
 * derived from the cluster token.
 */
final class EtcdForwardingTest {
    private static final String ACTIVE = "the active cluster token";
    private static final String SECOND = "the second cluster token";

    /** The endpoint's response while the revision history is disabled, as it is here. */
    private static final int SERVED = 501;

    private final TestServer leader = new TestServer();

    @AfterEach
    void stop() {
        leader.close();
    }

    @Test
    void shouldNotLetAClientCompactByClaimingToBeAMember() throws IOException {
        enableAuth().start();

        for (String forged : List.of("1", "", proofOf("another cluster's token"))) {
            assertThat(compact(forged)).as(forged).isEqualTo(404);
        }
    }

    @Test
    void shouldAcceptBothClusterTokensDuringARotation() throws IOException {
        enableAuth().secondClusterToken = Optional.of(SECOND);
        leader.start();

        assertThat(compact(proofOf(ACTIVE))).isEqualTo(SERVED);
        assertThat(compact(proofOf(SECOND))).isEqualTo(SERVED);
    }

    @Test
    void shouldNeedNoProofDuringAnAccessMigration() throws IOException {
        enableAuth().anonymousAdmin = true;
        leader.start();

        assertThat(compact("1")).isEqualTo(SERVED);
    }

    @Test
    void shouldNeedNoProofOnAnUnsecuredNodeEvenIfItHasAClusterToken() throws IOException {
        leader.clusterToken = Optional.of(ACTIVE);
        leader.start();

        assertThat(compact("1")).isEqualTo(SERVED);
    }

    private TestServer enableAuth() {
        leader.clusterToken = Optional.of(ACTIVE);
        leader.authenticator = Tokens.authenticator(ACTIVE);
        return leader;
    }

    private static String proofOf(String clusterToken) {
        return ForwardingAuthenticator.of(List.of(new Secret(clusterToken))).value();
    }

    private int compact(String proof) throws IOException {
        try (RawClient client = leader.client()) {
            return client.post(
                            "/etcdserverpb.KV/Compact",
                            "x",
                            "Authorization: Bearer " + Tokens.of("write"),
                            "X-Raftkv-Forwarded: " + proof)
                    .status();
        }
    }
}
