package io.raftkv.node.watch;

import io.raftkv.limit.Client;

/** Holds the state of one watch. Confined to the {@link WatchHub} thread unless a field notes otherwise. */
final class Watcher {

    final WatchRequest request;
    final WatchSink watchSink;
    /** See {@link WatchSink#client}. */
    final Client client;

    final WatchSubscription subscription;
    final long openedNanos;

    WatcherStage stage = WatcherStage.STARTING;
    /** Set from the first ReadIndex round until the watch ends. */
    WatchTopic topic;
    /**
     * The revision up to which the watcher has all its changes. It is caught up unless its topic has a later change.
     */
    long position;

    /** The time at which a ReadIndex round should confirm that no change was missed. */
    long bookmarkDueNanos;

    boolean awaitingReadIndex;
    boolean bookmarkPending;

    /** True while the watcher is in a {@link CatchUpQueue}. */
    boolean loadingChanges;

    long loadingSinceNanos;

    /** The initial state that is being sent after a reset. */
    EncodedInitialState initialState;

    int nextPart;
    WatchTermination watchTermination;

    boolean writing;
    long writingSinceNanos;
    /** The bytes that the in-flight write counts against the delivery memory limit. */
    int writingBytes;
    /** True if work is waiting for the in-flight write. Read by the thread that completes the write. */
    volatile boolean wakeAfterWrite;

    Watcher(WatchRequest request, WatchSink watchSink, WatchSubscription subscription, long nowNanos) {
        this.request = request;
        this.watchSink = watchSink;
        this.client = watchSink.client();
        this.subscription = subscription;
        this.openedNanos = nowNanos;
    }

    /** Returns whether termination has not yet begun. */
    boolean isLive() {
        return stage == WatcherStage.STARTING || stage == WatcherStage.LOADING || stage == WatcherStage.FOLLOWING;
    }

    boolean isBehind() {
        return position < topic.lastChange;
    }

    /** Advances the position to the given revision if the watcher has all changes to its range. */
    void advanceIfCaughtUp(long revision) {
        if (!isBehind()) {
            position = Math.max(position, revision);
        }
    }
}
