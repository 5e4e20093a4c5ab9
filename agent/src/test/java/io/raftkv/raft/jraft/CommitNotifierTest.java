package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests when a leader sends an extra heartbeat to give a follower the commit index. A follower gets one only if it is
 * waiting for the index, because it serves a linearizable read or has watchers.
 */
final class CommitNotifierTest {
    private static final String FOLLOWER = "b:1";
    private static final long TERM = 1;
    private static final long LATER_TERM = 3;
    private static final boolean HAS_WATCHERS = true;
    private static final boolean NO_WATCHERS = false;

    private final List<String> heartbeats = new ArrayList<>();
    private final CommitNotifier notifier = new CommitNotifier(heartbeats::add);

    @Test
    void shouldNotifyReaderOnlyAfterItHasAcknowledgedTheEntry() {
        send(TERM, 5, 4);
        notifier.onReadIndex(FOLLOWER, 5);
        assertThat(heartbeats).isEmpty();

        acknowledge(TERM, 5, NO_WATCHERS);

        assertThat(heartbeats).containsExactly(FOLLOWER);
    }

    @Test
    void shouldNotifyWatcherOnceEvenIfItIsUnreachable() {
        send(TERM, 5, 4);
        acknowledge(TERM, 5, HAS_WATCHERS);
        assertThat(heartbeats).isEmpty();

        notifier.onCommitted(5);
        notifier.onCommitted(6);

        assertThat(heartbeats).containsExactly(FOLLOWER);
    }

    @Test
    void shouldNotNotifyIfLaterEntriesCarriedTheCommitIndex() {
        send(TERM, 5, 4);
        acknowledge(TERM, 5, HAS_WATCHERS);
        send(TERM, 6, 5);

        notifier.onCommitted(5);

        assertThat(heartbeats).isEmpty();
    }

    @Test
    void shouldIgnoreAcknowledgmentsFromEarlierTerms() {
        send(TERM, 5, 4);
        acknowledge(TERM, 5, HAS_WATCHERS);
        send(LATER_TERM, 5, 4);
        acknowledge(TERM, 6, HAS_WATCHERS);

        notifier.onCommitted(5);

        assertThat(heartbeats).isEmpty();
    }

    private void send(long term, long lastIndex, long commitIndex) {
        notifier.onSent(AppendEntriesRequest.newBuilder()
                .setPeerId(FOLLOWER)
                .setTerm(term)
                .setPrevLogIndex(lastIndex)
                .setCommittedIndex(commitIndex)
                .buildPartial());
    }

    private void acknowledge(long term, long index, boolean watchers) {
        notifier.onAcknowledged(
                FOLLOWER,
                index,
                AppendEntriesResponse.newBuilder()
                        .setTerm(term)
                        .setSuccess(true)
                        .setUnknownFields(ExtensionField.HAS_WATCHERS.of(watchers ? 1 : 0))
                        .build());
    }
}
