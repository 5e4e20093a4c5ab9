package io.raftkv.node.watch;

import io.raftkv.node.watch.Receiver.Ending;
import io.raftkv.node.watch.Receiver.Subscription;
import io.raftkv.node.watch.Topics.Topic;

/** Where one watch stands. Only the thread of {@link Watches} touches it, unless a field says otherwise. */
final class Watcher {
    enum Stage {
        /** Waits for its first round. */
        STARTING,
        /** Waits for the content of its range. */
        LOADING,
        FOLLOWING,
        /** Is to be told why it ends, as soon as no write is under way. */
        ENDING,
        /** Is being told. */
        ENDED,
        CLOSED
    }

    final WatchRequest request;
    final Receiver receiver;
    final Subscription subscription;
    final long openedNanos;

    Stage stage = Stage.STARTING;
    /** From its first round until it ends. */
    Topic topic;
    /** It has all of its changes up to this revision; and all there are, unless its topic has a later one. */
    long position;

    /** When a round should prove that its silence is real. */
    long bookmarkDueNanos;

    boolean awaitsRound;
    boolean owedBookmark;
    boolean queued;
    long loadingSinceNanos;

    /** What it is being sent after a reset, and the part that comes next. */
    Contents.Encoded content;

    int nextPart;
    Ending ending;

    boolean writing;
    long writingSinceNanos;
    /** What the write under way counts against the memory for deliveries. */
    int writingBytes;
    /** Whether something waits for the end of the write under way. Read by the thread that ends it. */
    volatile boolean awaited;

    Watcher(WatchRequest request, Receiver receiver, Subscription subscription, long nowNanos) {
        this.request = request;
        this.receiver = receiver;
        this.subscription = subscription;
        this.openedNanos = nowNanos;
    }

    /** Whether nobody has decided yet that it ends. */
    boolean isLive() {
        return stage == Stage.STARTING || stage == Stage.LOADING || stage == Stage.FOLLOWING;
    }

    boolean isBehind() {
        return position < topic.lastChange;
    }

    /** If it has all changes of its range, it has them up to this revision too. */
    void passQuietly(long revision) {
        if (!isBehind()) {
            position = Math.max(position, revision);
        }
    }
}
