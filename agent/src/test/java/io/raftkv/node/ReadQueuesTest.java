package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.limit.Client;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.MemoryKeySpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Lists wait in their own queue, which these tests run explicitly. Reads of single keys use another executor. */
final class ReadQueuesTest {
    private static final ListQuery ALL = new ListQuery(KeyRange.ALL, false, 10, false, 1000);

    private final List<Runnable> queuedLists = new ArrayList<>();

    @Test
    void shouldServeAGetWhileListsAreQueued() {
        KvService service = service(Duration.ofHours(1));

        assertThat(service.list(WorkingMemory.unlimited(Client.UNKNOWN), ALL, ReadConsistency.STALE))
                .isNotDone();
        assertThat(service.get(Bytes.utf8("a"), ReadConsistency.STALE, new RequestTrace()))
                .isCompleted();
    }

    @Test
    void shouldSkipAListThatExpiredInTheQueue() {
        var page = service(Duration.ZERO).list(WorkingMemory.unlimited(Client.UNKNOWN), ALL, ReadConsistency.STALE);

        queuedLists.forEach(Runnable::run);

        assertThatThrownBy(page::join).hasMessageContaining("waited too long");
    }

    private KvService service(Duration timeout) {
        return new ReplicatedKvService(
                new RaftEngineStub(),
                null,
                null,
                new MemoryKeySpace(),
                new ReadCache(true, 10, 1000, Duration.ZERO),
                Optional::empty,
                () -> false,
                Optional::empty,
                null,
                Runnable::run,
                client -> queuedLists::add,
                timeout);
    }
}
