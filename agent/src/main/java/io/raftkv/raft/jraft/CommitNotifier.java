package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Sends the leader's commit index to a follower as soon as that follower is waiting for it. The engine sends the index
 * only with the next entries or heartbeat, which delays a read or watch after a lone write by up to 100 ms. Notifying
 * every follower would double the messages per write.
 *
 * <p>A follower is waiting if it has requested a read index, or if it has acknowledged entries while it had watchers.
 * The notification is an ordinary heartbeat, so a lost or redundant notification affects only latency. Thread-safe.
 */
final class CommitNotifier {
    private final Consumer<String> sendHeartbeat;
    private final Map<String, Follower> followers = new ConcurrentHashMap<>();
    private final AtomicLong commitIndex = new AtomicLong();

    /** @param sendHeartbeat receives a peer ID, and must not block */
    CommitNotifier(Consumer<String> sendHeartbeat) {
        this.sendHeartbeat = sendHeartbeat;
    }

    /** Records entries or a heartbeat. A follower commits no further than the end of the message. */
    void onSent(AppendEntriesRequest request) {
        followers
                .compute(
                        request.getPeerId(),
                        (id, known) -> known == null || known.term < request.getTerm()
                                ? new Follower(request.getTerm())
                                : known)
                .onSent(Math.min(request.getCommittedIndex(), request.getPrevLogIndex() + request.getEntriesCount()));
    }

    /** Called after the engine has processed a follower's acknowledgment of entries. */
    void onAcknowledged(String peerId, long lastIndex, AppendEntriesResponse response) {
        Follower follower = followers.get(peerId);
        if (follower != null && follower.term == response.getTerm()) {
            follower.onAcknowledged(lastIndex);
            if (ExtensionField.HAS_WATCHERS.read(response) != 0) {
                follower.await(lastIndex);
            }
            notifyIfDue(peerId, follower);
        }
    }

    /** Called when the leader responds to a follower's ReadIndex request. */
    void onReadIndex(String peerId, long readIndex) {
        // Configuration entries are committed without a call of onCommitted.
        commitIndex.accumulateAndGet(readIndex, Math::max);
        Follower follower = followers.get(peerId);
        if (follower != null) {
            follower.await(readIndex);
            notifyIfDue(peerId, follower);
        }
    }

    void onCommitted(long index) {
        commitIndex.accumulateAndGet(index, Math::max);
        followers.forEach(this::notifyIfDue);
    }

    private void notifyIfDue(String peerId, Follower follower) {
        if (follower.claimNotification(commitIndex.get())) {
            sendHeartbeat.accept(peerId);
        }
    }

    /** A follower's progress during one term. */
    private static final class Follower {
        private final long term;
        private long matchIndex;
        private long awaitedIndex;
        private long sentCommitIndex;

        /** Prevents repeated attempts while the follower is unreachable. */
        private long attemptedCommitIndex;

        Follower(long term) {
            this.term = term;
        }

        synchronized void onSent(long index) {
            sentCommitIndex = Math.max(sentCommitIndex, index);
        }

        synchronized void onAcknowledged(long index) {
            matchIndex = Math.max(matchIndex, index);
            attemptedCommitIndex = 0;
        }

        /** Also awaits the acknowledged entries, because a watch that starts with this read needs them next. */
        synchronized void await(long index) {
            awaitedIndex = Math.max(awaitedIndex, Math.max(index, matchIndex));
        }

        /**
         * Returns whether a heartbeat would help. A heartbeat commits only entries that the follower has acknowledged.
         */
        synchronized boolean claimNotification(long leaderCommitIndex) {
            long index = Math.min(leaderCommitIndex, matchIndex);
            if (sentCommitIndex >= Math.min(awaitedIndex, index) || attemptedCommitIndex >= index) {
                return false;
            }
            attemptedCommitIndex = index;
            return true;
        }
    }
}
