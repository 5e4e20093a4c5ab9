package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import io.raftkv.command.KeyRange;
import io.raftkv.http.etcd.proto.Etcd;

/**
 * The keys of a lock or an election, as Go's {@code concurrency} package lays them out. Each candidate has the key
 * {@code NAME/LEASE}, with the lease in hexadecimal, and the key that was created first wins.
 */
record CandidateQueue(ByteString name) {
    ByteString keyOf(long lease) {
        return followedBy("/" + Long.toHexString(lease));
    }

    KeyRange range() {
        return EtcdRequests.range(followedBy("/"), followedBy("0"));
    }

    /** @param revision 0 for the current revision */
    Etcd.TxnRequest readWinner(long revision) {
        Etcd.TxnRequest.Builder request = Etcd.TxnRequest.newBuilder();
        request.addSuccessBuilder()
                .setRequestRange(first(Etcd.RangeRequest.Order.ASCEND).setRevision(revision));
        return request.build();
    }

    /** Reads the key that was created last before a candidate's key, and then that key. The transaction fails if the candidate's key is gone. */
    Etcd.TxnRequest readPredecessor(Etcd.KeyValue candidate) {
        Etcd.TxnRequest.Builder request = ifCreatedAt(candidate.getKey(), candidate.getCreateRevision());
        request.addSuccessBuilder()
                .setRequestRange(first(Etcd.RangeRequest.Order.DESCEND)
                        .setMaxCreateRevision(candidate.getCreateRevision() - 1)
                        .setKeysOnly(true));
        request.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(candidate.getKey())
                .setKeysOnly(true);
        return request.build();
    }

    static Etcd.TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
        return Etcd.TxnRequest.newBuilder()
                .addCompare(Etcd.Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Etcd.Compare.Target.CREATE)
                        .setCreateRevision(revision));
    }

    static Etcd.TxnRequest thenDelete(Etcd.TxnRequest.Builder request, ByteString key) {
        request.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
        return request.build();
    }

    private Etcd.RangeRequest.Builder first(Etcd.RangeRequest.Order order) {
        return Etcd.RangeRequest.newBuilder()
                .setKey(followedBy("/"))
                .setRangeEnd(followedBy("0"))
                .setSortTarget(Etcd.RangeRequest.Target.CREATE)
                .setSortOrder(order)
                .setLimit(1);
    }

    private ByteString followedBy(String suffix) {
        return name.concat(ByteString.copyFromUtf8(suffix));
    }
}
