package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;
import static io.raftkv.it.clients.EtcdMessages.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.LeaseGrpc;
import com.ibm.etcd.api.LeaseKeepAliveRequest;
import com.ibm.etcd.api.LeaseLeasesRequest;
import com.ibm.etcd.api.LeaseTimeToLiveResponse;
import com.ibm.etcd.api.TxnRequest;
import io.grpc.Status.Code;
import io.raftkv.it.cluster.Await;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The behavior of the {@code Lease} service. */
interface LeaseContract extends EtcdFixture {
    @Test
    default void shouldDeleteOnlyAttachedKeysOnRevocation() {
        String key = newPrefix();
        long lease = client().grant(3660);
        client().txn(txnOf(
                op(putOf(key, "1").setLease(lease)), op(putOf(key + "b", "1").setLease(lease))));
        client().txn(txnOf(op(putOf(key, "2").setIgnoreLease(true)), op(putOf(key + "b", "detached"))));
        assertThat(client().timeToLive(lease, true))
                .extracting(LeaseTimeToLiveResponse::getGrantedTTL, LeaseTimeToLiveResponse::getKeysList)
                .containsExactly(3660L, List.of(utf8(key)));
        assertThat(client().call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
                        .getLeasesList())
                .anyMatch(listed -> listed.getID() == lease);

        client().revoke(lease);

        assertThat(values(prefixOf(key))).containsExactly("detached");
        for (long unknown : List.of(lease, -1L, Long.MAX_VALUE)) {
            assertThat(client().timeToLive(unknown, true).getTTL()).isEqualTo(-1);
            assertError(Code.NOT_FOUND, "requested lease not found", () -> client().revoke(unknown));
            assertError(
                    Code.NOT_FOUND,
                    "requested lease not found",
                    () -> client().put(putOf(key, "").setLease(unknown)));
        }
        assertError(Code.OUT_OF_RANGE, "too large lease TTL", () -> client().grant(Long.MAX_VALUE));
    }

    @Test
    default void shouldRequireALeaseOnlyInTheBranchThatRuns() {
        String key = newPrefix();
        TxnRequest.Builder ifAbsent = txnOf(op(putOf(key, "first")))
                .addCompare(revisionIs(key, 0))
                .addFailure(op(putOf(key, "second")))
                .addFailure(op(putOf(key + "b", "leased").setLease(7)));

        assertThat(client().txn(ifAbsent).getSucceeded()).isTrue();
        assertError(Code.NOT_FOUND, "requested lease not found", () -> client().txn(ifAbsent));
        assertThat(values(prefixOf(key))).containsExactly("first");
    }

    @Test
    default void shouldExpireOnlyLeaseThatIsNotRenewed() {
        String key = newPrefix();
        long renewed = client().grant(3);
        long abandoned = client().grant(3);
        client().txn(txnOf(
                op(putOf(key, "renewed").setLease(renewed)),
                op(putOf(key + "b", "").setLease(abandoned))));

        try (var stream = client().keepAlive()) {
            Await.that("a lease expires", client().timeout(), () -> {
                assertThat(stream.exchange(renewal(renewed)).getTTL()).isEqualTo(3);
                return values(prefixOf(key)).equals(List.of("renewed"));
            });
            assertThat(stream.exchange(renewal(abandoned)).getTTL()).isZero();
        }
    }

    @Test
    default void shouldRespondToEveryRenewalBeforeEndingStream() {
        long lease = client().grant(60);
        try (var stream = client().keepAlive()) {
            Collections.nCopies(200, renewal(lease)).forEach(stream::send);
            stream.halfClose();

            assertThat(Stream.generate(stream::next).limit(200))
                    .allMatch(response -> response.getID() == lease && response.getTTL() == 60);
            assertCode(Code.OK, stream::next);
        }
    }

    static LeaseKeepAliveRequest renewal(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }
}
