package io.raftkv.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.InitStatus;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.Tokens;
import io.raftkv.node.bootstrap.InitService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.api.Test;

/** Tests the endpoint that initializes a cluster through a node that waits to join. This class is the fake service. */
final class InitEndpointTest implements InitService {
    private final List<Boolean> restoredFlags = new ArrayList<>();

    @Override
    public InitStatus status() {
        return new InitStatus("node1", null, List.of(), null, 0, true);
    }

    @Override
    public CompletableFuture<InitStatus> initialize(boolean restored) {
        restoredFlags.add(restored);
        return CompletableFuture.completedFuture(status());
    }

    @Test
    void shouldRequireAnAdministratorOnASecuredNode() {
        InitEndpoint endpoint = new InitEndpoint(this, Tokens.authenticator());

        assertThat(endpoint.handle("GET", "", HttpFields.EMPTY)).isCompleted();
        assertThat(endpoint.handle("POST", "", HttpFields.EMPTY)).isCompletedExceptionally();
        assertThat(endpoint.handle("POST", "", bearer("write"))).isCompletedExceptionally();
        assertThat(endpoint.handle("POST", InitStatus.RESTORED_QUERY, bearer("admin")))
                .isCompleted();
        assertThat(restoredFlags).containsExactly(true);
    }

    @Test
    void shouldRejectWebPagesAndUnknownQueries() {
        InitEndpoint endpoint = new InitEndpoint(this, Authenticator.disabled(List.of()));

        assertThat(endpoint.handle("POST", "", HttpFields.build().put("Origin", "http://example.com")))
                .isCompletedExceptionally();
        assertThat(endpoint.handle("POST", "?restore=true", HttpFields.EMPTY)).isCompletedExceptionally();
        assertThat(endpoint.handle("POST", "", HttpFields.EMPTY)).isCompleted();
        assertThat(restoredFlags).containsExactly(false);
    }

    private static HttpFields bearer(String role) {
        return HttpFields.build().put("Authorization", "Bearer " + Tokens.of(role));
    }
}
