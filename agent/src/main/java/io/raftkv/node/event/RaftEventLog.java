package io.raftkv.node.event;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link EventLog} with ordinary writes to the system key space, which members of every version replicate. A
 * dedicated thread sends this node's records to the leader, and keeps them for as long as there is no quorum.
 */
public final class RaftEventLog implements EventLog, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftEventLog.class);

    /** The system property overrides the interval, for tests that count every state change. */
    private static final long INTERVAL_MILLIS = Long.getLong("raftkv.eventLogMillis", 1_000);

    private static final int BACKOFF_INTERVALS_MAX = 5;
    private static final int BATCH_RECORDS_MAX = 64;
    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

    private final UUID clusterId;
    private final String nodeId;
    private final StoredEvents stored;
    private final EventBacklog backlog;
    private final EventTransport transport;
    private final PendingEvents pending = new PendingEvents();
    private final AtomicReference<List<HistoryEvent>> earlierEvents = new AtomicReference<>(List.of());
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, DaemonThreads.factory("raftkv-event-log"), new ThreadPoolExecutor.DiscardPolicy());

    public RaftEventLog(
            UUID clusterId, String nodeId, KeySpaceReader state, EventBacklog backlog, EventTransport transport) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.stored = new StoredEvents(state, clusterId);
        this.backlog = backlog;
        this.transport = transport;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        backlog.preserved().ifPresent(preserved -> queueMissing(preserved.records().stream()));
    }

    public void start() {
        replicateAfter(1);
    }

    @Override
    public void record(HistoryEvent event) {
        pending.add(EventRecord.of(clusterId, nodeId, event));
    }

    @Override
    public void record(AuditEntry entry) {
        pending.add(EventRecord.of(clusterId, entry));
    }

    @Override
    public void resubmit(List<HistoryEvent> earlier) {
        earlierEvents.set(earlier);
    }

    /** Concurrent calls can exceed a limit by a batch each. The next call trims the section again. */
    @Override
    public CompletableFuture<Void> append(List<EventRecord> records) {
        if (records.size() > BATCH_RECORDS_MAX
                || !records.stream().map(EventRecord::clusterId).allMatch(clusterId::equals)) {
            return CompletableFuture.failedFuture(new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "a request must contain at most " + BATCH_RECORDS_MAX + " records, all from cluster " + clusterId));
        }
        Optional<ApiException> rejection = transport.rejection();
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        List<Mutation> mutations = stored.mutationsFor(records);
        return mutations.isEmpty() ? CompletableFuture.completedFuture(null) : transport.write(mutations);
    }

    @Override
    public EventLogResponse list(Instant since) {
        List<EventRecord> unreplicated = pending.peek(Integer.MAX_VALUE);
        return new EventLogResponse(
                Stream.concat(stored.since(since).stream(), unreplicated.stream())
                        .filter(record -> !record.time().isBefore(since))
                        .distinct()
                        .sorted(Comparator.comparing(EventRecord::time))
                        .toList(),
                stored.gaps());
    }

    /**
     * Briefly tries to send a stopping node's last records, because the node may never start again. A node that is still
     * the leader has found no successor, so its records can wait for its next start.
     */
    public void flush() {
        if (!transport.isLeader()) {
            CompletableFuture.runAsync(this::replicate, thread)
                    .completeOnTimeout(null, FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void replicateAfter(int intervals) {
        thread.schedule(
                () -> replicateAfter(replicate() ? 1 : Math.min(intervals + 1, BACKOFF_INTERVALS_MAX)),
                intervals * INTERVAL_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Sends all pending records, and returns whether the leader has accepted them. */
    boolean replicate() {
        try {
            queueEarlierRecords();
            for (List<EventRecord> batch = pending.peek(BATCH_RECORDS_MAX);
                    !batch.isEmpty();
                    batch = pending.peek(BATCH_RECORDS_MAX)) {
                if (!deliver(batch)) {
                    return false;
                }
                pending.remove(batch);
            }
            backlog.deletePreserved();
            return true;
        } catch (RuntimeException e) {
            LOG.warn("cannot replicate events, will retry error={}", e.toString());
            return false;
        }
    }

    /** Tries every member, because a node that is fenced or has a stalled disk does not learn of a new leader. */
    private boolean deliver(List<EventRecord> batch) {
        return transport.isLeader()
                ? succeeds(append(batch))
                : transport.peers().stream().anyMatch(peer -> succeeds(transport.send(peer, batch)));
    }

    private static boolean succeeds(CompletableFuture<Void> delivery) {
        try {
            delivery.join();
            return true;
        } catch (CompletionException e) {
            LOG.debug("events were not accepted, will retry reason={}", e.getMessage());
            return false;
        }
    }

    private void queueEarlierRecords() {
        List<HistoryEvent> earlier = earlierEvents.getAndSet(List.of());
        if (!earlier.isEmpty()) {
            Instant since = earlier.get(0).time();
            queueMissing(earlier.stream().map(event -> EventRecord.of(clusterId, nodeId, event)));
            queueMissing(backlog.auditRecords(clusterId).stream()
                    .filter(record -> !record.time().isBefore(since)));
        }
    }

    private void queueMissing(Stream<EventRecord> records) {
        records.filter(stored::lacks).forEach(pending::add);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
