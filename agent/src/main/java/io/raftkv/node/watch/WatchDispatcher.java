package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.command.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what each watcher is sent next. New changes are read once and handed to those who wait for them. A watcher that
 * was busy meanwhile reads the history by itself later, from its position. Used by the thread of {@link WatchHub} alone.
 */
final class WatchDispatcher {
    static final WatchTermination REVOKED = new WatchTermination(ErrorCode.UNAUTHENTICATED, AuthException.NOT_VALID);

    private static final Logger LOG = LoggerFactory.getLogger(WatchDispatcher.class);
    /** For so long watchers that are behind are served, before the next changes get their turn. */
    private static final long CATCHING_UP_NANOS = Duration.ofMillis(1).toNanos();
    /** New changes kept for their topics in one turn. Ranges may overlap, so the history does not bound these. */
    private static final int AT_HAND_MAX = 100_000;

    private final WatchBuffer history;
    private final LongSupplier nanoClock;
    private final long heldBytesMax;
    private final WatchIndex topics = new WatchIndex();
    private final InitialStateLoader contents;
    /** Holds each watcher at most once, so {@code watch.max_streams} bounds it. */
    private final Queue<Watcher> due = new ArrayDeque<>();
    /** What was encoded in this turn. */
    private final Map<Cursor, EncodedResponse> prepared = new HashMap<>();

    /** Up to this revision, the topics know of their changes. Never in the middle of a command. */
    private long handedOut;

    private long heldBytes;

    private record Cursor(WatchSpec subject, long position) {}

    /** @param position of a watcher that has got it */
    private record EncodedResponse(WatchResponse news, byte[] bytes, long position) {}

    /** The new changes of one topic. */
    private static final class TopicChanges {
        private final List<KeyChangeEvent> changes = new ArrayList<>();
        private final long justBefore;
        private long last;

        TopicChanges(KeyChangeEvent first) {
            justBefore = first.revision() - 1;
        }

        boolean isWhole() {
            return !changes.isEmpty() && changes.get(changes.size() - 1).revision() == last;
        }
    }

    /** Sorts new changes by topic, as the history tells first the key of each and then the rest. */
    private final class ChangeGrouper {
        private final Map<WatchTopic, TopicChanges> fresh = new LinkedHashMap<>();
        private final List<WatchTopic> found = new ArrayList<>();
        private int atHand;

        boolean isWatched(Bytes key) {
            found.clear();
            topics.find(key, found);
            return !found.isEmpty();
        }

        boolean add(KeyChangeEvent change) {
            for (WatchTopic topic : found) {
                TopicChanges ofTopic = fresh.computeIfAbsent(topic, first -> new TopicChanges(change));
                ofTopic.last = change.revision();
                if (atHand < AT_HAND_MAX) {
                    atHand++;
                    ofTopic.changes.add(change);
                }
            }
            return true;
        }
    }

    /** @param heldBytesMax for writes under way, and as much again for contents */
    WatchDispatcher(
            WatchBuffer history, WatchBackend node, Executor thread, LongSupplier nanoClock, long heldBytesMax) {
        this.history = history;
        this.nanoClock = nanoClock;
        this.heldBytesMax = heldBytesMax;
        this.contents = new InitialStateLoader(node, thread, heldBytesMax, this::loaded);
    }

    /** The watcher's first round is confirmed. */
    void begin(Watcher watcher) {
        WatchRequest request = watcher.request;
        if (topics.all().isEmpty()) {
            handedOut = history.newest();
        }
        watcher.topic = topics.join(request.subject().range(), watcher, handedOut);
        watcher.stage = WatcherStage.FOLLOWING;
        long newest = history.newest();
        watcher.position = request.after().orElse(newest);
        boolean inReach = watcher.position >= history.oldest() && watcher.position <= newest;
        if (!inReach || (request.initial() && request.after().isEmpty())) {
            lost(watcher);
        } else {
            watcher.owedBookmark = request.patience().isEmpty();
            queue(watcher);
        }
    }

    /** A round has confirmed that this node misses nothing. */
    void oweBookmark(Watcher watcher) {
        watcher.owedBookmark = true;
        queue(watcher);
    }

    /** The write under way has left. */
    void sent(Watcher watcher) {
        heldBytes -= watcher.writingBytes;
        watcher.writingBytes = 0;
        watcher.writing = false;
        if (watcher.content != null && watcher.nextPart == watcher.content.parts.size()) {
            contents.release(watcher);
        }
        if (watcher.awaited) {
            queue(watcher);
        }
    }

    void end(Watcher watcher, WatchTermination why) {
        if (watcher.isLive()) {
            leave(watcher);
            watcher.stage = WatcherStage.ENDING;
            watcher.ending = why;
            queue(watcher);
        }
    }

    /**
     * Ends a watch that is to go on elsewhere. The last bookmark of a quiet one is up to 15 seconds old, which a busy
     * node's history does not reach, so it gets a new one.
     */
    void sendAway(Watcher watcher, WatchTermination why) {
        Long bookmark = null;
        boolean upToDate = watcher.stage == WatcherStage.FOLLOWING && watcher.content == null && !watcher.isBehind();
        // One that is owed has to cover its round, which what was handed out may not do yet.
        if (upToDate && !watcher.owedBookmark) {
            watcher.passQuietly(handedOut);
            bookmark = watcher.position;
        }
        end(watcher, new WatchTermination(why.code(), why.message(), null, bookmark));
    }

    void close(Watcher watcher) {
        leave(watcher);
        contents.release(watcher);
        heldBytes -= watcher.writingBytes;
        watcher.writingBytes = 0;
        watcher.stage = WatcherStage.CLOSED;
    }

    private void leave(Watcher watcher) {
        if (watcher.topic != null) {
            topics.leave(watcher.topic, watcher);
            watcher.topic = null;
        }
    }

    /** Whether some watchers wait because too much is on its way to others. */
    boolean isShortOfMemory() {
        return (heldBytes >= heldBytesMax && !due.isEmpty()) || contents.isShortOfMemory();
    }

    /** Sends what is due. @return whether more could be sent at once */
    boolean deliver() {
        handOut();
        long until = nanoClock.getAsLong() + CATCHING_UP_NANOS;
        while (!due.isEmpty() && heldBytes < heldBytesMax && nanoClock.getAsLong() - until < 0) {
            Watcher watcher = due.remove();
            watcher.queued = false;
            serve(watcher, List.of());
        }
        prepared.clear();
        contents.read();
        return !due.isEmpty() && heldBytes < heldBytesMax;
    }

    private void handOut() {
        long newest = history.newest();
        if (newest == handedOut || topics.all().isEmpty()) {
            return;
        }
        ChangeGrouper sorting = new ChangeGrouper();
        boolean whole = history.read(handedOut, newest, sorting::isWatched, sorting::add);
        long before = handedOut;
        handedOut = newest;
        if (whole) {
            sorting.fresh.forEach(this::handOut);
            return;
        }
        // Anything may have changed. Each watcher finds out by itself whether the history still reaches it.
        for (WatchTopic topic : topics.all()) {
            for (Watcher watcher : topic.watchers) {
                watcher.passQuietly(before);
                queue(watcher);
            }
            topic.lastChange = newest;
        }
    }

    private void handOut(WatchTopic topic, TopicChanges fresh) {
        List<Watcher> watchers = List.copyOf(topic.watchers);
        watchers.forEach(watcher -> watcher.passQuietly(fresh.justBefore));
        topic.lastChange = fresh.last;
        for (Watcher watcher : watchers) {
            if (watcher.position == fresh.justBefore && fresh.isWhole() && heldBytes < heldBytesMax) {
                serve(watcher, fresh.changes);
            } else {
                queue(watcher);
            }
        }
    }

    private void queue(Watcher watcher) {
        if (watcher.writing) {
            watcher.awaited = true;
        } else if (!watcher.queued) {
            watcher.queued = true;
            due.add(watcher);
        }
    }

    /** @param atHand all its changes after its position; empty if they have to be read */
    private void serve(Watcher watcher, List<KeyChangeEvent> atHand) {
        if (watcher.writing) {
            watcher.awaited = true;
        } else if (watcher.stage == WatcherStage.ENDING) {
            watcher.stage = WatcherStage.ENDED;
            beginWrite(watcher, 0, false);
            watcher.receiver.end(watcher.ending, watcher.subscription);
        } else if (watcher.stage == WatcherStage.FOLLOWING) {
            try {
                follow(watcher, atHand);
            } catch (ApiException tooLarge) {
                end(watcher, endingOf(tooLarge));
            }
        }
    }

    private void follow(Watcher watcher, List<KeyChangeEvent> atHand) {
        if (!watcher.receiver.isAllowed()) {
            end(watcher, REVOKED);
        } else if (watcher.content != null) {
            byte[] part = watcher.content.parts.get(watcher.nextPart++);
            beginWrite(watcher, 0, true);
            watcher.receiver.send(new WatchDelivery(part, 0, 0), watcher.subscription);
        } else if (watcher.isBehind()) {
            sendChanges(watcher, atHand);
        } else if (watcher.owedBookmark) {
            watcher.owedBookmark = false;
            watcher.passQuietly(handedOut);
            byte[] bookmark = watcher.request
                    .subject()
                    .encode(new WatchResponse(false, List.of(), Optional.of(watcher.position)));
            beginWrite(watcher, 0, false);
            watcher.receiver.send(new WatchDelivery(bookmark, 0, 0), watcher.subscription);
        }
    }

    private void sendChanges(Watcher watcher, List<KeyChangeEvent> atHand) {
        EncodedResponse next = prepared.computeIfAbsent(
                new Cursor(watcher.request.subject(), watcher.position),
                place -> prepare(place, watcher.topic, atHand));
        if (next == null) {
            lost(watcher);
            return;
        }
        watcher.position = next.position();
        List<KeyChangeEvent> changes = next.news().changes();
        if (changes.isEmpty()) {
            follow(watcher, List.of());
            return;
        }
        long committed = changes.get(0).committedNanos();
        long dueNanos = committed - watcher.openedNanos > 0 ? committed : watcher.openedNanos;
        beginWrite(watcher, next.bytes().length, watcher.isBehind() || watcher.owedBookmark);
        watcher.receiver.send(new WatchDelivery(next.bytes(), changes.size(), dueNanos), watcher.subscription);
    }

    /** @return {@code null} if the history has moved past that place */
    private EncodedResponse prepare(Cursor place, WatchTopic topic, List<KeyChangeEvent> atHand) {
        EventBatch portion = new EventBatch(place.subject());
        for (KeyChangeEvent change : atHand) {
            if (!portion.add(change)) {
                break;
            }
        }
        if (atHand.isEmpty()
                && !history.read(place.position(), topic.lastChange, topic.range::contains, portion::add)) {
            return null;
        }
        WatchResponse news = portion.news(handedOut);
        return new EncodedResponse(news, place.subject().encode(news), portion.reaches(handedOut));
    }

    /** @param more whether it has more to get after this */
    private void beginWrite(Watcher watcher, int bytes, boolean more) {
        heldBytes += bytes;
        watcher.writingBytes = bytes;
        watcher.writing = true;
        watcher.writingSinceNanos = nanoClock.getAsLong();
        // Near the bound, others wait for the memory that this write holds.
        watcher.awaited = more || heldBytes >= heldBytesMax / 2;
    }

    /** The history cannot tell this watcher what happened after its position. */
    private void lost(Watcher watcher) {
        if (watcher.request.initial()) {
            watcher.stage = WatcherStage.LOADING;
            watcher.loadingSinceNanos = nanoClock.getAsLong();
            contents.ask(watcher);
            return;
        }
        end(
                watcher,
                new WatchTermination(
                        ErrorCode.COMPACTED,
                        "this node cannot determine what changed after revision " + watcher.position
                                + ": read the keys again, or watch with initial=true",
                        history.oldest(),
                        null));
    }

    private void loaded(Watcher watcher, Throwable failure) {
        if (failure == null) {
            watcher.stage = WatcherStage.FOLLOWING;
            queue(watcher);
        } else {
            end(watcher, endingOf(failure));
        }
    }

    static WatchTermination endingOf(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ApiException known) {
            return new WatchTermination(known.code(), known.getMessage());
        }
        LOG.error("watch failed", cause);
        return new WatchTermination(
                ErrorCode.INTERNAL, "the watch failed on this node; see the agent's log for the cause");
    }
}
