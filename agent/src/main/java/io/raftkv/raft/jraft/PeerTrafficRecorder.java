package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.MessageLite;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerTraffic;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/** Counts what this member asks the others, and what comes back. */
final class PeerTrafficRecorder {
    private final Map<Endpoint, Counts> byMember = new ConcurrentHashMap<>();

    private static final class Counts {
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder receivedBytes = new LongAdder();
        private final LongAdder failures = new LongAdder();
        private final LongAdder heartbeats = new LongAdder();
        private final LongAdder heartbeatNanos = new LongAdder();
    }

    /** @return the callback to send the request with */
    InvokeCallback recordRequest(Endpoint member, Object request, InvokeCallback callback) {
        Counts counts = byMember.computeIfAbsent(member, ignored -> new Counts());
        counts.sentBytes.add(serializedSize(request));
        boolean heartbeat = request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0;
        return new CountingCallback(counts, heartbeat ? System.nanoTime() : 0, callback);
    }

    /** The engine computes this anyway for each message that it sends, and the message remembers it. */
    private static long serializedSize(Object message) {
        return message instanceof MessageLite known ? known.getSerializedSize() : 0;
    }

    /** A request could not even be sent. */
    void recordFailure(Endpoint member) {
        byMember.computeIfAbsent(member, ignored -> new Counts()).failures.increment();
    }

    Map<PeerAddress, PeerTraffic> read() {
        Map<PeerAddress, PeerTraffic> traffic = new HashMap<>();
        byMember.forEach((member, counts) -> traffic.put(
                new PeerAddress(member.getIp(), member.getPort()),
                new PeerTraffic(
                        counts.sentBytes.sum(),
                        counts.receivedBytes.sum(),
                        counts.failures.sum(),
                        counts.heartbeats.sum(),
                        counts.heartbeatNanos.sum())));
        return traffic;
    }

    /** @param heartbeatNanos when a heartbeat was sent; 0 for other requests, which wait for disks */
    private record CountingCallback(Counts counts, long heartbeatNanos, InvokeCallback callback)
            implements InvokeCallback {
        @Override
        public void complete(Object result, Throwable failure) {
            if (failure != null) {
                counts.failures.increment();
            } else {
                counts.receivedBytes.add(serializedSize(result));
                if (heartbeatNanos != 0) {
                    counts.heartbeats.increment();
                    counts.heartbeatNanos.add(System.nanoTime() - heartbeatNanos);
                }
            }
            callback.complete(result, failure);
        }

        @Override
        public Executor executor() {
            return callback.executor();
        }
    }
}
