package io.raftkv.node.watch;

/** Where one watch stands. Only the thread of {@link WatchHub} touches it, unless a field says otherwise. */
final class Watcher {

    final WatchRequest request;
    final WatchSink watchSink;
    final WatchSubscription subscription;
    final long openedNanos;

    WatcherStage stage = WatcherStage.STARTING;
    /** From its first round until it ends. */
    WatchTopic topic;
    /** It has all of its changes up to this revision; and all there are, unless its topic has a later one. */
    long position;

    /** When a round should prove that its silence is real. */
    long bookmarkDueNanos;

    boolean awaitingReadIndex;
    boolean bookmarkPending;
    boolean queued;
    long loadingSinceNanos;

    /** What it is being sent after a reset, and the part that comes next. */
    EncodedInitialState initialState;

    int nextPart;
    WatchTermination watchTermination;

    boolean writing;
    long writingSinceNanos;
    /** What the write under way counts against the memory for deliveries. */
    int writingBytes;
    /** Whether something waits for the end of the write under way. Read by the thread that ends it. */
    volatile boolean wakeAfterWrite;

    Watcher(WatchRequest request, WatchSink watchSink, WatchSubscription subscription, long nowNanos) {
        this.request = request;
        this.watchSink = watchSink;
        this.subscription = subscription;
        this.openedNanos = nowNanos;
    }

    /** Whether nobody has decided yet that it ends. */
    boolean isLive() {
        return stage == WatcherStage.STARTING || stage == WatcherStage.LOADING || stage == WatcherStage.FOLLOWING;
    }

    boolean isBehind() {
        return position < topic.lastChange;
    }

    /** If it has all changes of its range, it has them up to this revision too. */
    void advanceIfCaughtUp(long revision) {
        if (!isBehind()) {
            position = Math.max(position, revision);
        }
    }
}
