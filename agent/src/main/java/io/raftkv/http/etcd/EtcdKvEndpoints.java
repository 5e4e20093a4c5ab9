package io.raftkv.http.etcd;

import com.google.protobuf.MessageLite;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyField;
import io.raftkv.command.RangeOperation;
import io.raftkv.http.Exchange;
import io.raftkv.http.RpcRequest;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.metrics.StorageOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves etcd's {@code KV} service. */
record EtcdKvEndpoints(AuthorizingEtcdService keys, EtcdRequests requests, EtcdResponses responses) {

    void range(Exchange exchange) {
        Etcd.RangeRequest request = GrpcFraming.decode(exchange.body(), Etcd.RangeRequest.getDefaultInstance());
        RangeOperation.Read read = EtcdRequests.read(request);
        if (read.sortBy() == KeyField.KEY && !read.range().isSingleKey()) {
            exchange.respondOnFailure(keys.list(exchange, read, request.getRevision(), request.getSerializable()));
            return;
        }
        Command.RangeTransaction transaction = Command.RangeTransaction.of(read);
        exchange.respondWhen(
                keys.read(exchange, transaction, List.of(request)),
                outcome -> EtcdResponses.respond(
                        exchange,
                        responses
                                .transaction(transaction, outcome)
                                .getResponsesBuilder(0)
                                .getResponseRangeBuilder()));
    }

    void put(Exchange exchange) {
        RangeOperation.Put put =
                requests.put(GrpcFraming.decode(exchange.body(), Etcd.PutRequest.getDefaultInstance()));
        write(
                exchange,
                Command.RangeTransaction.of(put),
                StorageOperation.PUT,
                response -> response.getResponsesBuilder(0).getResponsePutBuilder());
    }

    void deleteRange(Exchange exchange) {
        Etcd.DeleteRequest request = GrpcFraming.decode(exchange.body(), Etcd.DeleteRequest.getDefaultInstance());
        if (exchange.tryMarkSubmitted()) {
            deleteParts(exchange, Command.RangeTransaction.of(EtcdRequests.delete(request, !request.getPrevKv())), 0);
        }
    }

    /** A deletion above the limits of a transaction takes several log entries. */
    private void deleteParts(Exchange exchange, Command.RangeTransaction part, long deletedBefore) {
        CompletableFuture<CommandResult.Branched> deletion = keys.write(exchange, part, StorageOperation.DELETE);
        if (deletedBefore > 0) {
            // The rest is not forwarded to a new leader, whose count would omit the earlier parts.
            deletion = deletion.exceptionally(failure -> {
                throw EtcdError.TIMEOUT.exception();
            });
        }
        exchange.respondWhen(deletion, outcome -> {
            long deleted = deletedBefore + outcome.deletes();
            if (!outcome.results().orElseThrow().get(0).more()) {
                EtcdResponses.respondToWrite(
                        exchange,
                        outcome.revision(),
                        responses
                                .transaction(part, outcome)
                                .getResponsesBuilder(0)
                                .getResponseDeleteRangeBuilder()
                                .setDeleted(deleted));
            } else if (!exchange.hasResponded()) {
                exchange.markPartlyApplied();
                deleteParts(exchange, part, deleted);
            }
        });
    }

    void txn(Exchange exchange) {
        transact(
                exchange,
                GrpcFraming.decode(exchange.body(), Etcd.TxnRequest.getDefaultInstance()),
                response -> response);
    }

    /** Serves an RPC that consists of one transaction. */
    void transact(
            Exchange exchange,
            Etcd.TxnRequest request,
            Function<Etcd.TxnResponse.Builder, MessageLite.Builder> toResponse) {
        Command.RangeTransaction transaction = requests.transaction(request);
        if (transaction.writes()) {
            reserveResults(exchange, transaction);
            write(
                    exchange,
                    transaction,
                    request.getCompareCount() == 1 ? StorageOperation.CAS : StorageOperation.BATCH,
                    toResponse);
            return;
        }
        exchange.markReadOnly();
        exchange.respondWhen(
                keys.read(
                        exchange,
                        transaction,
                        EtcdRequests.operations(request)
                                .map(Etcd.RequestOp::getRequestRange)
                                .toList()),
                outcome ->
                        EtcdResponses.respond(exchange, toResponse.apply(responses.transaction(transaction, outcome))));
    }

    /**
     * Reserves memory for a write's reads before the proposal, because the state machine cannot wait for it. A
     * compare-and-swap with one read is exempt, so that it stays as fast as a put.
     */
    private static void reserveResults(Exchange exchange, Command.RangeTransaction transaction) {
        long reads = transaction.operations().stream()
                .filter(RangeOperation.Read.class::isInstance)
                .count();
        if (reads > 1) {
            exchange.memory()
                    .charge(Math.min(reads * RpcRequest.FRAME_BYTES_MAX, Command.Transaction.RESULT_BYTES_MAX));
        }
    }

    void compact(Exchange exchange) {
        long revision = GrpcFraming.decode(exchange.body(), Etcd.CompactRequest.getDefaultInstance())
                .getRevision();
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(keys.compact(exchange, revision), done -> responses.acknowledge(exchange));
        }
    }

    private void write(
            Exchange exchange,
            Command.RangeTransaction transaction,
            StorageOperation kind,
            Function<Etcd.TxnResponse.Builder, MessageLite.Builder> toResponse) {
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    keys.write(exchange, transaction, kind),
                    outcome -> EtcdResponses.respondToWrite(
                            exchange,
                            outcome.revision(),
                            toResponse.apply(responses.transaction(transaction, outcome))));
        }
    }
}
