package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.ibm.etcd.api.LockGrpc;
import com.ibm.etcd.api.LockRequest;
import com.ibm.etcd.api.LockResponse;
import com.ibm.etcd.api.UnlockRequest;
import io.grpc.CallOptions;
import io.raftkv.it.clients.EtcdStream;
import io.raftkv.it.cluster.Await;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The lock and election behavior that RaftKV shares with etcd. In JSON, {@code <text>} is sent in Base64. */
interface LockContract extends EtcdFixture {
    default EtcdStream<LockRequest, LockResponse> startLockCall(String name, long lease) {
        var call = new EtcdStream<>(
                client().channel().newCall(LockGrpc.getLockMethod(), CallOptions.DEFAULT), client().timeout());
        call.send(LockRequest.newBuilder().setName(utf8(name)).setLease(lease).build());
        call.halfClose();
        return call;
    }

    private void awaitCandidates(String name, int count) {
        Await.that(
                count + " keys are queued",
                client().timeout(),
                () -> client().range(prefixOf(name + "/")).getCount() == count);
    }

    @Test
    default void shouldGrantALockInOrderAfterAClientThatWritesItsOwnKey() {
        String name = newPrefix() + "lock";
        long holder = client().grant(600);
        long last = client().grant(600);
        long next = client().grant(600);
        otherClient().put(putOf(name + "/" + Long.toHexString(holder), "").setLease(holder));

        try (var second = startLockCall(name, next)) {
            awaitCandidates(name, 2);
            try (var third = startLockCall(name, last)) {
                awaitCandidates(name, 3);
                long beforeRevocation = client().put(newPrefix(), "");
                client().revoke(holder);
                LockResponse acquired = second.next();
                long released = client().call(
                                LockGrpc.getUnlockMethod(),
                                UnlockRequest.newBuilder()
                                        .setKey(acquired.getKey())
                                        .build())
                        .getHeader()
                        .getRevision();

                assertThat(acquired.getKey().toStringUtf8()).isEqualTo(name + "/" + Long.toHexString(next));
                assertThat(acquired.getHeader().getRevision()).isGreaterThan(beforeRevocation);
                assertThat(third.next().getHeader().getRevision()).isGreaterThanOrEqualTo(released);
            }
        }
    }

    @Test
    default void shouldDequeueACanceledWaiterAndFailAWaiterWhoseLeaseIsRevoked() throws IOException {
        String name = newPrefix() + "lock";
        JsonNode held = gateway().call("lock/lock", "{'name':<%s>}".formatted(name));
        var canceled = startLockCall(name, client().grant(600));
        awaitCandidates(name, 2);
        long lease = client().grant(600);

        try (var expired = startLockCall(name, lease)) {
            awaitCandidates(name, 3);
            client().revoke(lease);
            canceled.close();
            awaitCandidates(name, 1);
            gateway().call("lock/unlock", "{'key':" + held.required("key") + "}");

            assertThatThrownBy(expired::next).hasMessage("UNKNOWN: mutex: session is expired");
        }
    }

    @Test
    default void shouldShowAnObserverEachLeaderAndEachValue() throws IOException {
        String name = newPrefix() + "election";
        String campaign = "{'name':<" + name + ">,'lease':%d,'value':<%s>}";
        JsonNode first = gateway()
                .call("election/campaign", campaign.formatted(client().grant(600), "a"))
                .required("leader");
        var second = gateway().start("election/campaign", campaign.formatted(client().grant(600), "d"));
        String proclaim = "{'leader':" + first + ",'value':<%s>}";

        try (var observer = gateway().open("election/observe", "{'name':<%s>}".formatted(name))) {
            StringBuilder seen =
                    new StringBuilder(GatewayClient.decode(observer.next().at("/result/kv/value")));
            gateway().call("election/proclaim", proclaim.formatted("b"));
            gateway().call("election/proclaim", proclaim.formatted("c"));
            awaitCandidates(name, 2);
            assertThat(second).isNotDone();
            gateway().call("election/resign", "{'leader':" + first + "}");
            while (seen.length() < 4) {
                seen.append(GatewayClient.decode(observer.next().at("/result/kv/value")));
            }

            assertThat(seen).hasToString("abcd");
        }
        assertThat(second.orTimeout(30, TimeUnit.SECONDS).join().next().at("/leader/key"))
                .isEqualTo(gateway()
                        .call("election/leader", "{'name':<%s>}".formatted(name))
                        .at("/kv/key"));
        assertThat(gateway().callAsText("election/proclaim", proclaim.formatted("e")))
                .isEqualTo("500 2 election: not leader");
    }
}
