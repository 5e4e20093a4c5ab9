package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.client.AgentStartingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the wait for a service whose start blocks until its agent has joined. */
final class JoinWatcherTest {
    @Test
    void shouldShowTheAgentsReasonAndFailWithIt() {
        String reason = "trying to join through [http://node1:8080]; last problem: no route to host";
        JoinWatcher watcher = new JoinWatcher("node3", Timeouts.of(Optional.of(Duration.ZERO)), () -> {
            throw new AgentStartingException(new HealthResponse("joining", "node3", List.of(reason), null, List.of()));
        });
        CompletableFuture<Void> start = new CompletableFuture<Void>().completeOnTimeout(null, 20, TimeUnit.SECONDS);
        List<String> notes = new ArrayList<>();

        assertThatThrownBy(() -> watcher.await(start::join, notes::add)).hasMessageContaining(reason);

        assertThat(notes).contains(reason);
        start.complete(null);
    }
}
