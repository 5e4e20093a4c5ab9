package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SerialExecutorTest {
    private final List<Runnable> queue = new ArrayList<>();
    private final List<String> ran = new ArrayList<>();
    private final SerialExecutor executor = new SerialExecutor(queue::add);

    @Test
    void shouldRunInlineOnlyAfterQueuedTasks() {
        executor.execute(() -> ran.add("vote"));
        executor.executeInlineIfIdle(() -> ran.add("entries"));
        assertThat(ran).isEmpty();

        queue.forEach(Runnable::run);
        executor.executeInlineIfIdle(() -> ran.add("heartbeat"));

        assertThat(ran).containsExactly("vote", "entries", "heartbeat");
    }

    @Test
    void shouldQueueWhileAnotherThreadRunsTask() {
        executor.executeInlineIfIdle(() -> CompletableFuture.runAsync(
                        () -> executor.executeInlineIfIdle(() -> ran.add("second")), task -> new Thread(task).start())
                .join());

        assertThat(ran).isEmpty();
        assertThat(queue).hasSize(1);
    }
}
