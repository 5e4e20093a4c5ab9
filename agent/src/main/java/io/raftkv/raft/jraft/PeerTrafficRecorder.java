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

/** Counts this member's requests to each peer and their responses. */
final class PeerTrafficRecorder {
    private final Map<Endpoint, Counts> byMember = new ConcurrentHashMap<>();

    private static final class Counts {
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder receivedBytes = new LongAdder();
        private final LongAdder failures = new LongAdder();
        private final LongAdder heartbeats = new LongAdder();
        private final LongAdder heartbeatNanos = new LongAdder();
    }

    /** Records a request and returns the callback to send it with. */
    InvokeCallback recordRequest(Endpoint member, Object request, InvokeCallback callback) {
        Counts counts = byMember.computeIfAbsent(member, ignored -> new Counts());
        counts.sentBytes.add(serializedSize(request));
        boolean heartbeat = request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0;
        return new CountingCallback(counts, heartbeat ? System.nanoTime() : 0, callback);
    }

    /**
     * Returns the message's size. This is free, because the engine computes it for each sent message and the message
     * caches it.
     */
    private static long serializedSize(Object message) {
        return message instanceof MessageLite known ? known.getSerializedSize() : 0;
    }

    /** Records a request that could not be sent. */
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

    /**
     * Records a response before delegating.
     *
     * @param heartbeatNanos the time at which a heartbeat was sent; 0 for other requests, whose latency includes disk
     *     I/O
     */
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
