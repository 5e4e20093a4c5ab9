package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import io.raftkv.command.KeyRange;
import io.raftkv.http.dispatch.StreamMessageDispatcher;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.limit.Permit;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Serves {@code Observe}, which reports each leader of an election and each value that it proclaims. It reads the next
 * state from the revision history once the last has been written, so a slow client holds one message.
 */
final class ObserveRpc extends WaitingRpc {
    private final Permit memory;

    private CandidateQueue queue;

    ObserveRpc(GrpcStream stream, StreamMessageDispatcher dispatcher, AuthorizingEtcdService keys) {
        super(stream, dispatcher, keys);
        this.memory = stream.exchange()
                .context()
                .limits()
                .responseMemory()
                .permitFor(stream.exchange().client());
    }

    @Override
    void start(Etcd.CampaignRequest request) {
        queue = new CandidateQueue(request.getName());
        report(0);
    }

    /** @param revision 0 for the current revision */
    private void report(long revision) {
        transact(queue.readWinner(revision), response -> {
            long position = revision > 0 ? revision : response.getHeader().getRevision();
            Etcd.RangeResponse winner = response.getResponses(0).getResponseRange();
            if (winner.getKvsCount() == 0) {
                awaitChange(queue.range(), position, this::report);
            } else if (!isClosed()) {
                send(response.getHeader().toBuilder().setRevision(position), winner.getKvs(0));
            }
        });
    }

    private void send(Etcd.Header.Builder header, Etcd.KeyValue leader) {
        byte[] frame = GrpcFraming.encode(
                Etcd.LeaderResponse.newBuilder().setHeader(header).setKv(leader).build());
        if (!memory.tryGrowTo(frame.length)) {
            throw memory.reject();
        }
        KeyRange key = EtcdRequests.range(leader.getKey(), ByteString.EMPTY);
        stream.send(
                frame,
                BufferUtil.EMPTY_BUFFER,
                () -> stream.execute(() -> {
                    memory.shrinkTo(0);
                    awaitChange(key, header.getRevision(), this::report);
                }));
    }

    @Override
    public void onClosed() {
        super.onClosed();
        memory.close();
    }
}
