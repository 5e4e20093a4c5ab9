package io.raftkv.it.clients;

import static io.raftkv.it.clients.EtcdMessages.deleteOf;
import static io.raftkv.it.clients.EtcdMessages.op;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.putOf;
import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.revisionIs;
import static io.raftkv.it.clients.EtcdMessages.txnOf;

import com.ibm.etcd.api.KeyValue;
import com.ibm.etcd.api.RangeResponse;
import com.ibm.etcd.api.ResponseOp;
import com.ibm.etcd.api.TxnRequest;
import com.ibm.etcd.api.TxnResponse;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.raftkv.it.cluster.Server;
import io.raftkv.linearizability.History;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs a history's operations through the etcd API, with one connection to each node. */
final class EtcdKvClient implements AutoCloseable {
    private final int port;
    private final Map<String, EtcdClient> connections = new ConcurrentHashMap<>();

    EtcdKvClient(int port) {
        this.port = port;
    }

    EtcdClient connectionTo(Server node) {
        EtcdClient client =
                connections.computeIfAbsent(URI.create(node.url("")).getHost() + ":" + port, EtcdClient::connect);
        client.connection().resetConnectBackoff();
        return client;
    }

    /** Records the request's outcome, and returns the outcome if it is known. */
    Optional<Outcome> run(Server node, Request request, Duration timeout, History.Pending pending) {
        EtcdClient client = connectionTo(node).withTimeout(timeout);
        try {
            Outcome outcome = request instanceof Request.Write write ? write(client, write) : read(client, request);
            pending.returned(outcome);
            return Optional.of(outcome);
        } catch (StatusRuntimeException e) {
            requireTransient(e);
            if (!(e.getCause() instanceof ConnectException) && !e.getMessage().endsWith("etcdserver: no leader")) {
                pending.unknown();
            }
            return Optional.empty();
        }
    }

    /** A status with a cause describes a broken connection, and did not come from the node. */
    static void requireTransient(StatusRuntimeException failure) {
        if (failure.getCause() == null
                && !Set.of(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.RESOURCE_EXHAUSTED)
                        .contains(failure.getStatus().getCode())) {
            throw failure;
        }
    }

    static Outcome.Version version(KeyValue entry) {
        return new Outcome.Version(
                entry.getVersion() == 0 ? null : entry.getValue().toStringUtf8(), entry.getModRevision());
    }

    static Map<String, Outcome.Version> versions(RangeResponse response) {
        return response.getKvsList().stream()
                .collect(Collectors.toMap(entry -> entry.getKey().toStringUtf8(), EtcdKvClient::version));
    }

    private static Outcome read(EtcdClient client, Request request) {
        String key = request.keys().iterator().next();
        return new Outcome.Seen(versions(client.range(
                request.keys().size() == 1 ? rangeOf(key) : prefixOf(key.substring(0, key.indexOf('/') + 1)))));
    }

    private static Outcome write(EtcdClient client, Request.Write write) {
        Request.Change first = write.changes().get(0);
        if (write.isSingle() && write.conditions().isEmpty() && first.value() != null) {
            return new Outcome.Written(List.of(client.put(first.key(), first.value())));
        }
        TxnRequest.Builder transaction = txnOf();
        write.conditions()
                .forEach(condition -> transaction
                        .addCompare(revisionIs(condition.key(), condition.revision()))
                        .addFailure(op(rangeOf(condition.key()))));
        write.changes()
                .forEach(change -> transaction
                        .addSuccess(
                                change.value() == null
                                        ? op(deleteOf(rangeOf(change.key())))
                                        : op(putOf(change.key(), change.value())))
                        .addSuccess(op(rangeOf(change.key()))));
        TxnResponse response = client.txn(transaction);
        List<Long> revisions = response.getResponsesList().stream()
                .filter(ResponseOp::hasResponseRange)
                .map(ResponseOp::getResponseRange)
                .map(read -> read.getCount() == 0 ? 0 : read.getKvs(0).getModRevision())
                .toList();
        if (response.getSucceeded()) {
            return new Outcome.Written(revisions);
        }
        int failed = IntStream.range(0, revisions.size())
                .filter(i -> revisions.get(i) != write.conditions().get(i).revision())
                .findFirst()
                .orElseThrow();
        return new Outcome.Refused(write.conditions().get(failed).key(), revisions.get(failed));
    }

    @Override
    public void close() {
        connections.values().forEach(EtcdClient::close);
    }
}
