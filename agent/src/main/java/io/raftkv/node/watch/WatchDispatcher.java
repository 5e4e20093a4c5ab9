package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.node.revision.RevisionErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches changes to watchers. New changes are read once and fanned out to all waiting watchers. A watcher that was
 * busy catches up later from its position in the watch buffer or the revision history. Confined to the
 * {@link WatchHub} thread.
 */
final class WatchDispatcher {
    static final WatchTermination REVOKED =
            new WatchTermination(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN);

    private static final Logger LOG = LoggerFactory.getLogger(WatchDispatcher.class);
    /** The time spent on lagging watchers before new changes are dispatched again. */
    private static final long CATCH_UP_BUDGET_NANOS = Duration.ofMillis(1).toNanos();
    /**
     * The maximum number of new changes cached for topics in one pass. Ranges may overlap, so the watch buffer does not
     * bound this.
     */
    private static final int MAX_CACHED_CHANGES = 100_000;

    /**
     * Each epoch starts at least 2^32 revisions later. A position that is this far ahead comes from a restore that was
     * rolled back, and waiting for it would hide every change from the client.
     */
    private static final long FUTURE_REVISIONS_MAX = 1L << 31;

    private final WatchBuffer buffer;
    private final LongSupplier nanoClock;
    private final UnsentBytesBudget budget;
    private final WatchedRangeIndex<WatchTopic> watchIndex = new WatchedRangeIndex<>();
    private final InitialStateLoader initialStateLoader;
    private final WatchBackend node;
    private final Executor executor;
    private final WatcherQueue readyQueue;
    private final CatchUpQueue bufferQueue;
    /** The watchers that are behind the watch buffer or need complete values. */
    private final CatchUpQueue historyQueue;
    /** The responses encoded in the current pass. */
    private final Map<WatchCursor, PreparedResponse> prepared = new HashMap<>();

    /** The revision up to which changes have been dispatched to topics. Always at a command boundary. */
    private long dispatchedRevision;

    private boolean readingHistory;

    /** The new changes of one topic. */
    private static final class TopicChanges {
        private final List<KeyChangeEvent> changes = new ArrayList<>();
        private final long baseRevision;
        private long lastRevision;

        TopicChanges(KeyChangeEvent first) {
            baseRevision = first.revision() - 1;
        }

        boolean isComplete() {
            return !changes.isEmpty() && changes.get(changes.size() - 1).revision() == lastRevision;
        }
    }

    /** Groups new changes by topic. The watch buffer supplies each key first, followed by the full change. */
    private final class ChangeGrouper {
        private final Map<WatchTopic, TopicChanges> byTopic = new LinkedHashMap<>();
        private final List<WatchTopic> matches = new ArrayList<>();
        private int cachedCount;

        boolean isWatched(Bytes key) {
            matches.clear();
            watchIndex.find(key, matches);
            return !matches.isEmpty();
        }

        boolean add(KeyChangeEvent change) {
            for (WatchTopic topic : matches) {
                TopicChanges ofTopic = byTopic.computeIfAbsent(topic, first -> new TopicChanges(change));
                ofTopic.lastRevision = change.revision();
                if (cachedCount < MAX_CACHED_CHANGES) {
                    cachedCount++;
                    ofTopic.changes.add(change);
                }
            }
            return true;
        }
    }

    /**
     * @param maxHeldBytes the memory limit for in-flight writes; a separate limit of the same size applies to initial
     *     states
     */
    WatchDispatcher(
            WatchBuffer buffer, WatchBackend node, Executor executor, LongSupplier nanoClock, long maxHeldBytes) {
        this.buffer = buffer;
        this.nanoClock = nanoClock;
        this.budget = new UnsentBytesBudget(maxHeldBytes);
        this.readyQueue = new WatcherQueue(budget);
        this.bufferQueue = new CatchUpQueue(budget);
        this.historyQueue = new CatchUpQueue(budget);
        this.initialStateLoader = new InitialStateLoader(node, executor, maxHeldBytes, this::onLoaded);
        this.executor = executor;
        this.node = node;
    }

    /** Starts a watcher after its first ReadIndex round has completed. */
    void begin(Watcher watcher) {
        WatchRequest request = watcher.request;
        if (watchIndex.all().isEmpty()) {
            dispatchedRevision = buffer.newest();
        }
        KeyRange range = request.subject().range();
        watcher.topic = watchIndex.computeIfAbsent(range, () -> new WatchTopic(range, dispatchedRevision));
        watcher.topic.watchers.add(watcher);
        watcher.stage = WatcherStage.FOLLOWING;
        long newest = buffer.newest();
        watcher.position = request.after().orElse(newest);
        long latest = watcher.watchSink.waitsForFutureRevision() ? newest + FUTURE_REVISIONS_MAX : newest;
        boolean known = watcher.position >= oldestPosition(watcher) && watcher.position <= latest;
        if (needsHistory(watcher) && node.historyFloor().isEmpty()) {
            end(watcher, terminationFor(RevisionErrors.notEnabled()));
        } else if (!known || (request.initial() && request.after().isEmpty())) {
            handleCompacted(watcher);
        } else {
            watcher.bookmarkPending = request.timeout().isEmpty();
            enqueue(watcher);
        }
    }

    /** Returns the lowest revision after which this node has the watcher's changes. */
    private long oldestPosition(Watcher watcher) {
        long stored = oldestStoredPosition();
        return needsHistory(watcher) ? stored : Math.min(stored, buffer.oldest());
    }

    private long oldestStoredPosition() {
        return node.historyFloor().map(floor -> floor - 1).orElse(Long.MAX_VALUE);
    }

    private static boolean needsHistory(Watcher watcher) {
        return watcher.request.subject().format().needsStoredValues();
    }

    /** See {@link ProgressRequest#tryComplete}. */
    long deliveredRevision(Watcher watcher) {
        if (watcher.stage != WatcherStage.FOLLOWING
                || watcher.initialState != null
                || watcher.position > dispatchedRevision) {
            return -1;
        }
        return watcher.isBehind() ? watcher.position : dispatchedRevision;
    }

    /** Schedules a bookmark after a ReadIndex round has confirmed that this node is up to date. */
    void scheduleBookmark(Watcher watcher) {
        watcher.bookmarkPending = true;
        enqueue(watcher);
    }

    /** Handles completion of the watcher's in-flight write. */
    void onSent(Watcher watcher) {
        budget.release(watcher.client, watcher.writingBytes);
        watcher.writingBytes = 0;
        watcher.writing = false;
        if (watcher.initialState != null && watcher.nextPart == watcher.initialState.parts.size()) {
            initialStateLoader.release(watcher);
        }
        if (watcher.wakeAfterWrite) {
            enqueue(watcher);
        }
    }

    void end(Watcher watcher, WatchTermination reason) {
        if (watcher.isLive()) {
            leave(watcher);
            watcher.stage = WatcherStage.ENDING;
            watcher.watchTermination = reason;
            enqueue(watcher);
        }
    }

    /**
     * Ends a watch that should resume on another node, with a fresh bookmark. An idle watch's last bookmark can be 15
     * seconds old, which is beyond a busy node's watch buffer.
     */
    void endWithBookmark(Watcher watcher, WatchTermination reason) {
        Long bookmark = null;
        boolean upToDate =
                watcher.stage == WatcherStage.FOLLOWING && watcher.initialState == null && !watcher.isBehind();
        // A pending bookmark must cover its ReadIndex round, which the dispatched revision may not do yet.
        if (upToDate && !watcher.bookmarkPending) {
            watcher.advanceIfCaughtUp(dispatchedRevision);
            bookmark = watcher.position;
        }
        end(watcher, new WatchTermination(reason.code(), reason.message(), null, bookmark));
    }

    void close(Watcher watcher) {
        leave(watcher);
        initialStateLoader.release(watcher);
        readyQueue.remove(watcher);
        budget.release(watcher.client, watcher.writingBytes);
        watcher.writingBytes = 0;
        watcher.stage = WatcherStage.CLOSED;
    }

    private void leave(Watcher watcher) {
        bufferQueue.remove(watcher);
        historyQueue.remove(watcher);
        if (watcher.topic != null) {
            watcher.topic.watchers.remove(watcher);
            if (watcher.topic.watchers.isEmpty()) {
                watchIndex.remove(watcher.topic.range);
            }
            watcher.topic = null;
        }
    }

    /** Returns whether other watchers wait for memory that this watcher's client holds. */
    boolean isBlockedBy(Watcher watcher) {
        boolean hasWaiters = !(readyQueue.isEmpty() && bufferQueue.isEmpty() && historyQueue.isEmpty());
        return (hasWaiters && !budget.admits(watcher.client)) || initialStateLoader.isBlockedBy(watcher);
    }

    /** Records the client that has filled the memory, if there is one, before a watch is ended for being too slow. */
    void recordRejectionIfFull() {
        budget.recordRejectionIfFull(node.limitLog());
        initialStateLoader.recordRejectionIfFull();
    }

    /**
     * Sends pending responses.
     *
     * @return whether more can be sent immediately
     */
    boolean deliver() {
        dispatch();
        long until = nanoClock.getAsLong() + CATCH_UP_BUDGET_NANOS;
        while (readyQueue.hasNext() && nanoClock.getAsLong() - until < 0) {
            Watcher watcher = readyQueue.next();
            readyQueue.remove(watcher);
            serve(watcher, List.of());
        }
        prepared.clear();
        catchUpFromBuffer();
        catchUpFromHistory();
        initialStateLoader.read();
        return readyQueue.hasNext() || bufferQueue.hasNext();
    }

    private void catchUpFromBuffer() {
        bufferQueue.removeBelow(buffer.oldest()).forEach(historyQueue::add);
        if (bufferQueue.hasNext()) {
            CatchUpScan scan = bufferQueue.next(dispatchedRevision);
            scan.read(buffer);
            sendScanned(scan, bufferQueue);
        }
    }

    /** Runs one scan at a time on the reader pool. Watchers that arrive meanwhile share the next scan. */
    private void catchUpFromHistory() {
        if (readingHistory || historyQueue.isEmpty()) {
            return;
        }
        historyQueue.removeBelow(oldestStoredPosition()).forEach(this::handleCompacted);
        if (historyQueue.hasNext()) {
            CatchUpScan scan = historyQueue.next(dispatchedRevision);
            long startNanos = nanoClock.getAsLong();
            node.lookUp(view -> scan.read(view, startNanos))
                    .whenComplete((read, failure) -> executor.execute(() -> onHistoryRead(scan, failure)));
            readingHistory = true;
        }
    }

    private void onHistoryRead(CatchUpScan scan, Throwable failure) {
        readingHistory = false;
        if (failure == null) {
            sendScanned(scan, historyQueue);
        } else {
            WatchTermination reason = terminationFor(failure);
            scan.cursors().forEach(cursor -> historyQueue.watchersAt(cursor).forEach(watcher -> end(watcher, reason)));
        }
    }

    private void sendScanned(CatchUpScan scan, CatchUpQueue queue) {
        for (WatchCursor cursor : scan.cursors()) {
            try {
                sendToWaiters(scan.response(cursor), cursor, queue);
            } catch (ApiException tooLarge) {
                queue.watchersAt(cursor).forEach(watcher -> end(watcher, terminationFor(tooLarge)));
            }
        }
    }

    private void sendToWaiters(PreparedResponse response, WatchCursor cursor, CatchUpQueue queue) {
        for (Watcher watcher : queue.watchersAt(cursor)) {
            if (!watcher.watchSink.isAuthorized()) {
                end(watcher, REVOKED);
            } else if (budget.admits(watcher.client)) {
                queue.remove(watcher);
                send(watcher, response);
            }
        }
    }

    private void dispatch() {
        long newest = buffer.newest();
        if (newest == dispatchedRevision || watchIndex.all().isEmpty()) {
            return;
        }
        ChangeGrouper changeGrouper = new ChangeGrouper();
        boolean complete = buffer.read(dispatchedRevision, newest, changeGrouper::isWatched, changeGrouper::add);
        long before = dispatchedRevision;
        dispatchedRevision = newest;
        if (complete) {
            changeGrouper.byTopic.forEach(this::dispatch);
            return;
        }
        // Any key may have changed. Each watcher checks separately whether its position is still buffered.
        for (WatchTopic topic : watchIndex.all()) {
            for (Watcher watcher : topic.watchers) {
                watcher.advanceIfCaughtUp(before);
                enqueue(watcher);
            }
            topic.lastChange = newest;
        }
    }

    private void dispatch(WatchTopic topic, TopicChanges topicChanges) {
        List<Watcher> watchers = List.copyOf(topic.watchers);
        watchers.forEach(watcher -> watcher.advanceIfCaughtUp(topicChanges.baseRevision));
        topic.lastChange = topicChanges.lastRevision;
        for (Watcher watcher : watchers) {
            if (watcher.position == topicChanges.baseRevision
                    && topicChanges.isComplete()
                    && budget.admits(watcher.client)) {
                serve(watcher, topicChanges.changes);
            } else {
                enqueue(watcher);
            }
        }
    }

    private void enqueue(Watcher watcher) {
        if (watcher.writing) {
            watcher.wakeAfterWrite = true;
        } else {
            readyQueue.add(watcher);
        }
    }

    /** @param cached all of the watcher's changes after its position, or empty if they must be read from the buffer */
    private void serve(Watcher watcher, List<KeyChangeEvent> cached) {
        if (watcher.writing) {
            watcher.wakeAfterWrite = true;
        } else if (watcher.stage == WatcherStage.ENDING) {
            watcher.stage = WatcherStage.ENDED;
            beginWrite(watcher, 0, false);
            watcher.watchSink.end(watcher.watchTermination, watcher.subscription);
        } else if (watcher.stage == WatcherStage.FOLLOWING && !watcher.loadingChanges) {
            try {
                sendNext(watcher, cached);
            } catch (ApiException tooLarge) {
                end(watcher, terminationFor(tooLarge));
            }
        }
    }

    private void sendNext(Watcher watcher, List<KeyChangeEvent> cached) {
        if (!watcher.watchSink.isAuthorized()) {
            end(watcher, REVOKED);
        } else if (watcher.initialState != null) {
            byte[] part = watcher.initialState.parts.get(watcher.nextPart++);
            beginWrite(watcher, 0, true);
            watcher.watchSink.send(new EncodedWatchResponse(part, 0, 0, 0), watcher.subscription);
        } else if (watcher.isBehind()) {
            sendChanges(watcher, cached);
        } else if (watcher.bookmarkPending) {
            watcher.bookmarkPending = false;
            watcher.advanceIfCaughtUp(dispatchedRevision);
            byte[] bookmark = watcher.request
                    .subject()
                    .encode(new WatchResponse(false, List.of(), Optional.of(watcher.position)));
            beginWrite(watcher, 0, false);
            watcher.watchSink.send(new EncodedWatchResponse(bookmark, 0, 0, watcher.position), watcher.subscription);
        }
    }

    private void sendChanges(Watcher watcher, List<KeyChangeEvent> cached) {
        if (needsHistory(watcher)) {
            historyQueue.add(watcher);
        } else if (cached.isEmpty()) {
            bufferQueue.add(watcher);
        } else {
            send(watcher, prepared.computeIfAbsent(WatchCursor.of(watcher), cursor -> prepare(cursor, cached)));
        }
    }

    private void send(Watcher watcher, PreparedResponse next) {
        watcher.position = next.position();
        if (next.changes() == 0) {
            enqueue(watcher);
            return;
        }
        long committed = next.committedNanos();
        long dueNanos = committed - watcher.openedNanos > 0 ? committed : watcher.openedNanos;
        beginWrite(watcher, next.bytes().length, watcher.isBehind() || watcher.bookmarkPending);
        watcher.watchSink.send(
                new EncodedWatchResponse(next.bytes(), next.changes(), dueNanos, watcher.position),
                watcher.subscription);
    }

    private PreparedResponse prepare(WatchCursor cursor, List<KeyChangeEvent> cached) {
        EventBatch eventBatch = new EventBatch(cursor.subject());
        for (KeyChangeEvent change : cached) {
            if (!eventBatch.add(change)) {
                break;
            }
        }

        return PreparedResponse.of(cursor.subject(), eventBatch, dispatchedRevision);
    }

    /** @param more whether more data is pending for the watcher */
    private void beginWrite(Watcher watcher, int bytes, boolean more) {
        budget.acquire(watcher.client, bytes);
        watcher.writingBytes = bytes;
        watcher.writing = true;
        watcher.writingSinceNanos = nanoClock.getAsLong();
        // Near the limit, other watchers wait for the memory that this write holds.
        watcher.wakeAfterWrite = more || budget.isHalfFull();
    }

    /** Resets or ends a watcher whose position is outside the watch buffer and the revision history. */
    private void handleCompacted(Watcher watcher) {
        if (watcher.request.initial()) {
            watcher.stage = WatcherStage.LOADING;
            watcher.loadingSinceNanos = nanoClock.getAsLong();
            initialStateLoader.enqueue(watcher);
            return;
        }
        end(
                watcher,
                new WatchTermination(
                        ErrorCode.COMPACTED,
                        "this node cannot determine what changed after revision " + watcher.position
                                + ": read the keys again, or watch with initial=true",
                        oldestPosition(watcher),
                        null));
    }

    private void onLoaded(Watcher watcher, Throwable failure) {
        if (failure == null) {
            watcher.stage = WatcherStage.FOLLOWING;
            enqueue(watcher);
        } else {
            end(watcher, terminationFor(failure));
        }
    }

    static WatchTermination terminationFor(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ApiException apiError) {
            return new WatchTermination(apiError.code(), apiError.getMessage());
        }
        LOG.error("watch failed", cause);
        return new WatchTermination(
                ErrorCode.INTERNAL, "the watch failed on this node; see the agent's log for the cause");
    }
}
