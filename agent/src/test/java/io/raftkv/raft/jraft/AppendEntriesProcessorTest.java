package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests a follower's responses to AppendEntries. A late or lost response must not delay any other response, and a
 * response must be marked if the index that it acknowledges is not yet in the WAL.
 */
final class AppendEntriesProcessorTest {
    private final List<Long> acknowledged = new ArrayList<>();
    private final Map<Long, RpcRequestClosure> waiting = new HashMap<>();
    private final List<Long> notFsynced = new ArrayList<>();
    private final Wal wal = HelloFixture.openWal();
    private final AppendEntriesProcessor processor =
            new AppendEntriesProcessor(Runnable::run, new DiskOperationTracker(Duration.ZERO), () -> true, wal);

    /** A fake engine that responds to a request only when the test calls {@link #completeFsync}. */
    private final RaftServerService node = (RaftServerService) Proxy.newProxyInstance(
            RaftServerService.class.getClassLoader(),
            new Class<?>[] {RaftServerService.class},
            (proxy, method, arguments) -> {
                waiting.put(((AppendEntriesRequest) arguments[0]).getPrevLogIndex(), (RpcRequestClosure) arguments[1]);
                return null;
            });

    @Test
    void shouldAcknowledgeSyncedEntriesWhileEarlierRequestIsPending() {
        send(1);
        send(2);
        send(3);

        completeFsync(3);
        completeFsync(2);

        assertThat(acknowledged).containsExactly(3L, 2L);
    }

    @Test
    void shouldContinueAfterLateResponseOnBrokenConnection() {
        send(1);
        send(2);
        // The connection breaks, and the leader sends them again on another one.
        RpcRequestClosure late = waiting.get(2L);
        send(1);
        send(2);
        completeFsync(1);

        late.sendResponse(response(2));
        completeFsync(2);
        send(3);
        completeFsync(3);

        assertThat(acknowledged).containsExactly(1L, 2L, 2L, 3L);
    }

    @Test
    void shouldMarkResponseAsNotFsyncedUnlessWalHasEntryWithSameTerm() throws IOException {
        wal.append(List.of(
                new WalEntry(1, 1, WalEntryType.NO_OP, 0, new byte[0]),
                new WalEntry(2, 2, WalEntryType.NO_OP, 0, new byte[0])));

        for (long index = 1; index <= 3; index++) {
            send(index);
            completeFsync(index);
        }

        assertThat(notFsynced).containsExactly(2L, 3L);
    }

    /** Sends a request without entries, whose previous entry has this index and term 1. */
    private void send(long index) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("127.0.0.1:1")
                .setPeerId("127.0.0.1:2")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(index)
                .setCommittedIndex(0)
                .setData(ByteString.EMPTY)
                .build();
        RpcContext context = new RpcContext() {
            @Override
            public void sendResponse(Object response) {
                acknowledged.add(((AppendEntriesResponse) response).getLastLogIndex());
                assertThat(ExtensionField.HAS_WATCHERS.read((AppendEntriesResponse) response))
                        .isOne();
                if (ExtensionField.NOT_FSYNCED.read((AppendEntriesResponse) response) == 1) {
                    notFsynced.add(index);
                }
            }

            @Override
            public Connection getConnection() {
                return null;
            }

            @Override
            public String getRemoteAddress() {
                return "127.0.0.1:1";
            }
        };
        processor.processRequest0(
                node, request, new RpcRequestClosure(context, AppendEntriesResponse.getDefaultInstance()));
    }

    private void completeFsync(long index) {
        waiting.get(index).sendResponse(response(index));
    }

    private static AppendEntriesResponse response(long index) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(1)
                .setSuccess(true)
                .setLastLogIndex(index)
                .build();
    }
}
