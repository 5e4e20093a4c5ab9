package io.raftkv.node.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.api.event.EventLogGap;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.config.AuditConfig;
import io.raftkv.disk.LocalDisk;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the replicated event log of node events and administrative requests. A node queues each record locally, and
 * {@code replicate()} sends its queue to the leader. All nodes here share one state machine.
 */
final class RaftEventLogTest {
    private static final UUID CLUSTER = new UUID(0, 1);
    private static final Instant START = Instant.parse("2026-01-02T03:00:00Z");

    @TempDir
    private Path directory;

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine stateMachine = new KvStateMachine(state);
    private boolean hasQuorum = true;
    private int logEntries;

    /** The first peer is always down, and the second is the leader. */
    private final class FakeTransport implements EventTransport {
        @Override
        public boolean isLeader() {
            return false;
        }

        @Override
        public Optional<ApiException> rejection() {
            return hasQuorum ? Optional.empty() : Optional.of(new ApiException(ErrorCode.NO_LEADER, "no leader"));
        }

        @Override
        public CompletableFuture<Void> write(List<Mutation> mutations) {
            stateMachine.apply(
                    new LogPosition(1, ++logEntries),
                    new CommandGroup(1, List.of(new Command.Write(KeyNamespace.SYSTEM, List.of(), mutations))));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public List<String> peers() {
            return List.of("down", "leader");
        }

        @Override
        public CompletableFuture<Void> send(String peer, List<EventRecord> records) {
            return peer.equals("down")
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : node(peer).append(records);
        }
    }

    private RaftEventLog node(String id) {
        Path data = directory.resolve(id);
        return new RaftEventLog(
                CLUSTER,
                id,
                state,
                new EventBacklog(new LocalDisk(), data, new AuditConfig(true, data, 1 << 20, 2)),
                new FakeTransport());
    }

    /** Returns the log as seen by a node without queued records, so it contains only committed records. */
    private EventLogResponse replicated() {
        return node("reader").list(Instant.EPOCH);
    }

    private static HistoryEvent event(long second) {
        return HistoryEvent.of(START.plusSeconds(second), HistoryEvent.STARTED, "version", "1.3.0", "epoch", 1);
    }

    private static AuditEntry request(long second, String action, int status) {
        return request(second, action, status, null);
    }

    private static AuditEntry request(long second, String action, int status, Map<String, String> target) {
        return new AuditEntry(
                1,
                START.plusSeconds(second).toString(),
                "node1",
                "id",
                "ann",
                null,
                "192.0.2.7",
                null,
                null,
                null,
                action,
                target,
                null,
                null,
                status,
                null,
                1,
                null);
    }

    private Path writeFile(String name, String content) throws IOException {
        return Files.writeString(
                Files.createDirectories(directory.resolve("node1")).resolve(name), content);
    }

    @Test
    void shouldStoreVersionOneOfTheFormat() {
        RaftEventLog node = node("node1");
        node.record(event(0));
        node.replicate();

        List<String> stored = new ArrayList<>();
        state.scan(
                KeyNamespace.SYSTEM,
                KeyRange.ALL,
                false,
                (key, value) ->
                        stored.addAll(List.of(key.toUtf8(), value.value().toUtf8())));
        assertThat(stored).containsExactly("event/node/0000001767322800000/9b7f1006/node1", """
                {"v":1,"cluster_id":"00000000-0000-0000-0000-000000000001","node":"node1","event":\
                {"time_millis":1767322800000,"code":"STARTED","details":{"epoch":"1","version":"1.3.0"}}}""");
    }

    @Test
    void shouldReplicateQueuedEventsOnceQuorumReturns() {
        RaftEventLog node = node("node1");
        hasQuorum = false;
        node.record(event(0));

        assertThat(node.replicate()).isFalse();
        assertThat(node.list(START).records()).hasSize(1);
        assertThat(replicated().records()).isEmpty();

        hasQuorum = true;
        assertThat(node.replicate()).isTrue();
        assertThat(replicated().records()).extracting(EventRecord::event).containsExactly(event(0));
    }

    @Test
    void shouldWriteNothingForRoutineOrRejectedRequests() {
        RaftEventLog node = node("node1");
        for (String action : List.of("GET /admin/backup", "PUT /admin/backup/position", "POST /admin/snapshot")) {
            node.record(request(0, action, 200));
        }
        for (int status : List.of(400, 401, 403, 409, 503)) {
            node.record(request(0, "POST /cluster/remove", status));
        }
        // This entry summarizes 900 overwrites that are spread over an hour, and no deletions.
        node.record(new AuditSummary(START, START.plusSeconds(3600), 900, 0, 900)
                .toEntry(request(0, "POST /batch", 200), START));

        assertThat(node.replicate()).isTrue();
        assertThat(logEntries).isZero();
    }

    @Test
    void shouldReplicateChangesOfRecordsButNotAnOperationsProgress() {
        RaftEventLog node = node("node1");
        node.record(request(0, "PUT /admin/records", 204, Map.of("name", "operation/9f2c")));
        node.record(request(1, "DELETE /admin/records", 204, Map.of("name", "operation/9f2c")));
        assertThat(node.replicate()).isTrue();
        assertThat(logEntries).isZero();

        node.record(request(2, "PUT /admin/records", 204, Map.of("name", "host/node2")));
        assertThat(node.replicate()).isTrue();
        assertThat(logEntries).isOne();
    }

    @Test
    void shouldSubmitTheRecordsOfAnEarlierProcessOnce() throws IOException {
        AuditEntry removal = request(5, "POST /cluster/remove", 200);
        AuditEntry inFormerCluster = request(-5, "POST /cluster/remove", 200);
        // The audit log has a request from before the node's first event, invalid lines and a torn last line.
        writeFile("audit.log", Json.text(inFormerCluster) + "\n{}\nnull\n" + Json.text(removal) + "\n{\"v\":1,\"ti");

        for (int start = 0; start < 2; start++) {
            RaftEventLog node = node("node1");
            node.resubmit(List.of(event(0)));
            node.record(removal);
            node.replicate();
        }

        assertThat(replicated().records())
                .containsExactly(EventRecord.of(CLUSTER, "node1", event(0)), EventRecord.of(CLUSTER, removal));
        assertThat(logEntries).isOne();
    }

    @Test
    void shouldLimitEachNodesRateAndReportTheGap() {
        RaftEventLog noisy = node("node1");
        LongStream.range(0, 1000).forEach(second -> noisy.record(event(second)));
        noisy.replicate();
        RaftEventLog quiet = node("node2");
        quiet.record(event(1001));
        quiet.replicate();

        assertThat(replicated().records()).hasSize(StoredEvents.HOURLY_RECORDS_MAX + 1);
        assertThat(replicated().gaps())
                .extracting(EventLogGap::reason)
                .containsExactly("node1 reached the limit of 300 node events per hour");
    }

    /** Each kind of record has a section with its own limit, so node events cannot evict a mass deletion. */
    @Test
    void shouldDropTheOldestRecordsOfOnlyTheFullSection() {
        RaftEventLog node = node("node1");
        AuditEntry deletion = new AuditSummary(START, START, 1, 200, 0).toEntry(request(0, "POST /batch", 200), START);
        node.record(deletion);
        node.record(event(1));
        node.replicate();
        LongStream.rangeClosed(1, StoredEvents.SECTION_RECORDS_MAX).forEach(minute -> node.record(event(60 * minute)));
        node.replicate();
        int entriesWhenFull = logEntries;
        node.record(event(1));
        node.replicate();

        assertThat(replicated().records())
                .hasSize(StoredEvents.SECTION_RECORDS_MAX + 1)
                .startsWith(EventRecord.of(CLUSTER, deletion), EventRecord.of(CLUSTER, "node1", event(60)));
        assertThat(replicated().gaps())
                .extracting(EventLogGap::untilMillis)
                .containsExactly(event(60).timeMillis());
        assertThat(logEntries).isEqualTo(entriesWhenFull);
    }

    /** A restore preserves the replaced cluster's records in a file. Records with another cluster ID are ignored. */
    @Test
    void shouldKeepPreservedFileUntilItsRecordsAreCommitted() throws IOException {
        EventRecord own = EventRecord.of(CLUSTER, "node9", event(0));
        Path file = writeFile(
                EventRecords.PRESERVED_FILE,
                Json.text(new EventRecords(List.of(own, EventRecord.of(new UUID(0, 2), "node9", event(1))))));
        RaftEventLog node = node("node1");
        hasQuorum = false;
        node.replicate();
        assertThat(file).exists();

        hasQuorum = true;
        node.replicate();
        assertThat(replicated().records()).containsExactly(own);
        assertThat(file).doesNotExist();
    }

    @Test
    void shouldContinueRecordingDespiteCorruptPreservedFile() throws IOException {
        Path file = writeFile(EventRecords.PRESERVED_FILE, "{\"records\":[{");
        RaftEventLog node = node("node1");
        node.record(event(0));
        node.replicate();

        assertThat(replicated().records()).hasSize(1);
        assertThat(file).exists();
    }
}
