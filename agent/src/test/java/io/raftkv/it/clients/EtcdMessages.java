package io.raftkv.it.clients;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Compare;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RequestOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchProgressRequest;
import com.ibm.etcd.api.WatchRequest;
import java.util.List;

/** Builds the requests of etcd's API. */
public final class EtcdMessages {
    private EtcdMessages() {}

    public static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static RangeRequest.Builder rangeOf(String key) {
        return RangeRequest.newBuilder().setKey(utf8(key));
    }

    public static RangeRequest.Builder prefixOf(String prefix) {
        return rangeOf(prefix).setRangeEnd(endOf(prefix));
    }

    public static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value));
    }

    public static DeleteRangeRequest.Builder deleteOf(RangeRequest.Builder range) {
        return DeleteRangeRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd());
    }

    public static WatchCreateRequest.Builder watchOf(String prefix) {
        return WatchCreateRequest.newBuilder().setKey(utf8(prefix)).setRangeEnd(endOf(prefix));
    }

    public static WatchRequest create(WatchCreateRequest.Builder watch) {
        return WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    public static WatchRequest progressRequest() {
        return WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build();
    }

    public static Compare.Builder revisionIs(String key, long revision) {
        return Compare.newBuilder()
                .setKey(utf8(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision);
    }

    public static TxnRequest.Builder txnOf(RequestOp... success) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(success));
    }

    public static RequestOp op(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    public static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    public static RequestOp op(DeleteRangeRequest.Builder delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    private static ByteString endOf(String prefix) {
        byte[] end = utf8(prefix).toByteArray();
        end[end.length - 1]++;
        return ByteString.copyFrom(end);
    }
}
