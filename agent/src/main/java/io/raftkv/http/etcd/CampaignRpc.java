package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.dispatch.StreamMessageDispatcher;
import io.raftkv.http.etcd.proto.Etcd;
import org.eclipse.jetty.util.BufferUtil;

/** Serves {@code Lock} and {@code Campaign}: it adds a key to a {@link CandidateQueue}, and responds once that key is first. */
final class CampaignRpc extends WaitingRpc {
    /** The TTL of the lease that etcd grants to a request without one. */
    private static final long DEFAULT_TTL_SECONDS = 60;

    private final EtcdRpc rpc;

    private CandidateQueue queue;

    private ByteString value;

    /** The key as this call wrote it, or {@code null} before that. */
    private Etcd.KeyValue own;

    /** Whether the client would not know that it has a key in the queue if this call ended now. */
    private boolean unannounced;

    CampaignRpc(GrpcStream stream, StreamMessageDispatcher dispatcher, AuthorizingEtcdService keys, EtcdRpc rpc) {
        super(stream, dispatcher, keys);
        this.rpc = rpc;
    }

    @Override
    void start(Etcd.CampaignRequest request) {
        queue = new CandidateQueue(request.getName());
        value = request.getValue();
        if (request.getLease() != 0) {
            enqueue(request.getLease());
            return;
        }
        call(
                EtcdRpc.LEASE_GRANT,
                Etcd.LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS).build(),
                Etcd.LeaseResponse.getDefaultInstance(),
                lease -> enqueue(lease.getID()));
    }

    /** A key that exists keeps its place, but gets a new revision, so that an earlier call can no longer withdraw it. */
    private void enqueue(long lease) {
        Etcd.TxnRequest.Builder request = thenPut(Etcd.TxnRequest.newBuilder(), lease);
        request.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(queue.keyOf(lease))
                .setKeysOnly(true);
        transact(request.build(), response -> {
            own = response.getResponses(1).getResponseRange().getKvs(0);
            // An older key may belong to a client that already holds the lock.
            unannounced = own.getVersion() == 1;
            checkPosition();
        });
    }

    private Etcd.TxnRequest.Builder thenPut(Etcd.TxnRequest.Builder request, long lease) {
        request.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(queue.keyOf(lease))
                .setValue(value)
                .setLease(lease);
        return request;
    }

    private void checkPosition() {
        transact(queue.readPredecessor(own), response -> {
            requireKey(response);
            Etcd.RangeResponse predecessor = response.getResponses(0).getResponseRange();
            unannounced |= predecessor.getKvsCount() > 0;
            if (isClosed()) {
                withdraw();
            } else if (predecessor.getKvsCount() > 0) {
                awaitChange(
                        EtcdRequests.range(predecessor.getKvs(0).getKey(), ByteString.EMPTY),
                        response.getHeader().getRevision(),
                        revision -> checkPosition());
            } else if (response.getResponses(1).getResponseRange().getKvs(0).getModRevision() == own.getModRevision()) {
                announce(response);
            } else {
                claim();
            }
        });
    }

    /** A later call has rewritten the key, and may still believe that it waits. A new revision keeps it from withdrawing the key. */
    private void claim() {
        unannounced = false;
        Etcd.TxnRequest.Builder ifQueued = CandidateQueue.ifCreatedAt(own.getKey(), own.getCreateRevision());
        transact(thenPut(ifQueued, own.getLease()).build(), response -> {
            requireKey(response);
            announce(response);
        });
    }

    private void requireKey(Etcd.TxnResponse response) {
        if (!response.getSucceeded()) {
            throw (rpc == EtcdRpc.LOCK ? EtcdError.LOCK_LOST : EtcdError.NOT_ELECTED).exception();
        }
    }

    private void announce(Etcd.TxnResponse response) {
        unannounced = false;
        if (!isClosed()) {
            stream.send(GrpcFraming.encode(victory(response.getHeader())), BufferUtil.EMPTY_BUFFER, () -> {});
            stream.end(GrpcStatus.OK);
        }
    }

    private Message victory(Etcd.Header header) {
        return rpc == EtcdRpc.LOCK
                ? Etcd.LockResponse.newBuilder()
                        .setHeader(header)
                        .setKey(own.getKey())
                        .build()
                : Etcd.CampaignResponse.newBuilder()
                        .setHeader(header)
                        .setLeader(Etcd.LeaderKey.newBuilder()
                                .setName(queue.name())
                                .setKey(own.getKey())
                                .setRev(own.getCreateRevision())
                                .setLease(own.getLease()))
                        .build();
    }

    @Override
    public void onClosed() {
        super.onClosed();
        withdraw();
    }

    /** Deletes the key unless the client has called again. If this fails, the key remains until its lease ends. */
    private void withdraw() {
        if (unannounced) {
            unannounced = false;
            Etcd.TxnRequest.Builder ifUnchanged = Etcd.TxnRequest.newBuilder()
                    .addCompare(Etcd.Compare.newBuilder()
                            .setKey(own.getKey())
                            .setTarget(Etcd.Compare.Target.MOD)
                            .setModRevision(own.getModRevision()));
            transact(CandidateQueue.thenDelete(ifUnchanged, own.getKey()), deleted -> {});
        }
    }
}
