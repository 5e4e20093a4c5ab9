package io.raftkv.it.budget;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.raftkv.http.RawClient;
import io.raftkv.it.clients.EtcdClient;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Sends a request over any API, and returns the HTTP status or the name of the gRPC status. */
record HeavyClient(int httpPort, int etcdPort, String token, EtcdClient etcd) implements AutoCloseable {
    static final String CUT_OFF = "cut off";

    static HeavyClient connect(int httpPort, int etcdPort, String token) {
        return new HeavyClient(
                httpPort,
                etcdPort,
                token,
                EtcdClient.connect("127.0.0.1:" + etcdPort).withToken(token));
    }

    /** @param readsStream false to disconnect after the headers of a chunked response */
    String http(String method, String target, byte[] body, boolean readsStream) {
        try (RawClient client = RawClient.connect(target.startsWith("/v3/") ? etcdPort : httpPort)) {
            return Integer.toString((readsStream ? client.readingChunks() : client)
                    .request(method, target, body, "Authorization: Bearer " + token)
                    .status());
        } catch (IOException e) {
            return CUT_OFF;
        }
    }

    /** Waits for the RPC's first response, and then cancels the RPC. */
    String rpc(String path, Message request) {
        MethodDescriptor<Message, Empty> method = MethodDescriptor.<Message, Empty>newBuilder()
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .setFullMethodName(path.substring(1))
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .build();
        var call = etcd.channel().newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        try {
            boolean unused =
                    ClientCalls.blockingServerStreamingCall(call, request).hasNext(); // awaits a response
            return "OK";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().name();
        } finally {
            call.cancel("the first response has arrived", null);
        }
    }

    @Override
    public void close() {
        etcd.close();
    }
}
