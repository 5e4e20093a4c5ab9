package io.raftkv.it.clients;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.CompactionRequest;
import com.ibm.etcd.api.DeleteRangeRequest;
import com.ibm.etcd.api.DeleteRangeResponse;
import com.ibm.etcd.api.KVGrpc;
import com.ibm.etcd.api.LeaseGrantRequest;
import com.ibm.etcd.api.LeaseGrpc;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.LeaseKeepAliveResponse;
import com.ibm.etcd.api.LeaseRevokeRequest;
import com.ibm.etcd.api.LeaseTimeToLiveRequest;
import com.ibm.etcd.api.LeaseTimeToLiveResponse;
import com.ibm.etcd.api.PutRequest;
import com.ibm.etcd.api.PutResponse;
import com.ibm.etcd.api.RangeRequest;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchGrpc;
import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Server;
import java.time.Duration;

/** One connection to an etcd port, through grpc-java and etcd-java's stubs. It never repeats a request that it has sent. */
public record EtcdClient(ManagedChannel connection, Channel channel, Duration timeout) implements AutoCloseable {
    public static EtcdClient connect(String address) {
        return connect(address, InsecureChannelCredentials.create());
    }

    public static EtcdClient connect(String address, ChannelCredentials credentials) {
        ManagedChannel connection = Grpc.newChannelBuilder(address, credentials)
                .proxyDetector(target -> null)
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        return new EtcdClient(connection, connection, Duration.ofSeconds(30));
    }

    /** Enables the revision history, without which the etcd API rejects every request. */
    public static void enableApi(Server node, String... headers) {
        ApiCall enable = new ApiCall("PUT", "/admin/revisions", "{}", headers);
        Await.that(
                "the revision history is enabled",
                Duration.ofMinutes(1),
                () -> enable.sendTo(node, Duration.ofSeconds(10)).status() == 200);
    }

    public EtcdClient withToken(String token) {
        return withHeader("token", token);
    }

    public EtcdClient withHeader(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return new EtcdClient(
                connection,
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                timeout);
    }

    public EtcdClient withTimeout(Duration limit) {
        return new EtcdClient(connection, channel, limit);
    }

    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT.withDeadlineAfter(timeout), request);
    }

    public RangeResponse range(RangeRequest.Builder request) {
        return call(KVGrpc.getRangeMethod(), request.build());
    }

    /** Returns the write's revision. */
    public long put(String key, String value) {
        return put(putOf(key, value)).getHeader().getRevision();
    }

    public PutResponse put(PutRequest.Builder request) {
        return call(KVGrpc.getPutMethod(), request.build());
    }

    public DeleteRangeResponse delete(DeleteRangeRequest.Builder request) {
        return call(KVGrpc.getDeleteRangeMethod(), request.build());
    }

    public TxnResponse txn(TxnRequest.Builder request) {
        return call(KVGrpc.getTxnMethod(), request.build());
    }

    public void compact(long revision) {
        call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /** Returns the new lease's ID. */
    public long grant(long ttlSeconds) {
        return call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
    }

    public LeaseTimeToLiveResponse timeToLive(long lease, boolean keys) {
        return call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build());
    }

    public void revoke(long lease) {
        call(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    public EtcdStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAlive() {
        return new EtcdStream<>(channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT), timeout);
    }

    public EtcdStream<WatchRequest, WatchResponse> watchStream() {
        return new EtcdStream<>(channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT), timeout);
    }

    /** Opens a stream, and waits until its first watch has been created. */
    public EtcdStream<WatchRequest, WatchResponse> watch(WatchCreateRequest.Builder request) {
        var stream = watchStream();
        assertThat(stream.exchange(create(request)))
                .matches(response -> response.getCreated() && !response.getCanceled());
        return stream;
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
