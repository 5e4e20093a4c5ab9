package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ibm.etcd.api.RangeRequest;
import io.grpc.Status.Code;
import io.raftkv.it.clients.EtcdClient;
import java.net.http.HttpClient;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The server on which a contract runs. */
interface EtcdFixture {
    EtcdClient client();

    GatewayClient gateway(HttpClient.Version version);

    default GatewayClient gateway() {
        return gateway(HttpClient.Version.HTTP_1_1);
    }

    /** Returns a client of another node, if there is one. */
    default EtcdClient otherClient() {
        return client();
    }

    default String newPrefix() {
        return "/" + UUID.randomUUID() + "/";
    }

    default List<String> values(RangeRequest.Builder request) {
        return client().range(request).getKvsList().stream()
                .map(entry -> entry.getValue().toStringUtf8())
                .toList();
    }

    /** Clients recognize errors by their exact text. */
    default void assertError(Code code, String text, ThrowingCallable rpc) {
        assertThatThrownBy(rpc).hasMessage(code + ": etcdserver: " + text);
    }

    default void assertCode(Code code, ThrowingCallable rpc) {
        assertThatThrownBy(rpc).hasMessageStartingWith(code.name());
    }
}
