package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CommitNotifierTest {
    private static final String FOLLOWER = "b:1";

    private final List<String> heartbeats = new ArrayList<>();
    private final CommitNotifier notifier = new CommitNotifier(heartbeats::add);

    @Test
    void shouldNotifyReaderOnlyAfterItHasAcknowledgedTheEntry() {
        send(1, 5, 4);
        notifier.onReadIndex(FOLLOWER, 5);
        assertThat(heartbeats).isEmpty();

        acknowledge(1, 5, false);

        assertThat(heartbeats).containsExactly(FOLLOWER);
    }

    @Test
    void shouldNotifyWatcherOnceEvenIfItIsUnreachable() {
        send(1, 5, 4);
        acknowledge(1, 5, true);
        assertThat(heartbeats).isEmpty();

        notifier.onCommitted(5);
        notifier.onCommitted(6);

        assertThat(heartbeats).containsExactly(FOLLOWER);
    }

    @Test
    void shouldNotNotifyIfLaterEntriesCarriedTheCommitIndex() {
        send(1, 5, 4);
        acknowledge(1, 5, true);
        send(1, 6, 5);

        notifier.onCommitted(5);

        assertThat(heartbeats).isEmpty();
    }

    @Test
    void shouldIgnoreAcknowledgmentsFromEarlierTerms() {
        send(1, 5, 4);
        acknowledge(1, 5, true);
        send(3, 5, 4);
        acknowledge(1, 6, true);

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
