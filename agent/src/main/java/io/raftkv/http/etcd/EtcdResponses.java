package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeResult;
import io.raftkv.command.RangeStep;
import io.raftkv.command.StateHeader;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.node.NodeService;
import io.raftkv.util.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** Builds the responses of the etcd API. */
final class EtcdResponses {
    private final Etcd.Header identity;
    private final Supplier<StateHeader> state;

    /** The cluster ID changes with the epoch, because clients reject a lower term under the same ID. */
    EtcdResponses(NodeService node, Supplier<StateHeader> state) {
        this.identity = Etcd.Header.newBuilder()
                .setClusterId(idOf(node.clusterTag()))
                .setMemberId(idOf(node.nodeId()))
                .build();
        this.state = state;
    }

    static long idOf(String name) {
        return ByteBuffer.wrap(Sha256.newDigest().digest(name.getBytes(StandardCharsets.UTF_8)))
                        .getLong()
                >>> 1;
    }

    static void respond(Exchange exchange, MessageLite.Builder message) {
        exchange.respond(200, GrpcStatus.CONTENT_TYPE, encode(exchange, message.build()));
    }

    /** Repeats the revision as an ETag, which a forwarding node reads without parsing the message. */
    static void respondToWrite(Exchange exchange, long revision, MessageLite.Builder message) {
        MessageLite result = message.build();
        exchange.memory().charge(result.getSerializedSize()); // the values that the state machine has returned
        exchange.respond(
                200,
                GrpcStatus.CONTENT_TYPE,
                encode(exchange, result),
                exchange.connection().isRpc() ? null : ApiHeaders.etag(revision));
    }

    private static byte[] encode(Exchange exchange, MessageLite message) {
        exchange.memory().charge(message.getSerializedSize());
        return GrpcFraming.encode(message);
    }

    /** Responds to a write that has no result. */
    void acknowledge(Exchange exchange) {
        Etcd.Header header = currentHeader();
        respondToWrite(
                exchange, header.getRevision(), Etcd.HeaderResponse.newBuilder().setHeader(header));
    }

    Etcd.Header currentHeader() {
        return header(state.get().revision());
    }

    Etcd.Header header(long revision) {
        return identity.toBuilder()
                .setRevision(revision)
                .setRaftTerm(state.get().applied().term())
                .build();
    }

    static ByteString bytes(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
    }

    static Etcd.KeyValue keyValue(KeyEntry entry) {
        return Etcd.KeyValue.newBuilder()
                .setKey(bytes(entry.key()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.revision())
                .setVersion(entry.version())
                .setValue(bytes(entry.value()))
                .setLease(entry.holder())
                .build();
    }

    Etcd.TxnResponse.Builder transaction(Command.RangeTransaction transaction, CommandResult.Branched outcome) {
        return branch(
                header(outcome.revision()),
                transaction,
                outcome.succeeded(),
                outcome.nestedOutcomes().iterator(),
                outcome.results().orElseThrow().iterator());
    }

    private static Etcd.TxnResponse.Builder branch(
            Etcd.Header header,
            Command.RangeTransaction transaction,
            boolean succeeded,
            Iterator<Boolean> nestedOutcomes,
            Iterator<RangeResult> results) {
        Etcd.TxnResponse.Builder response =
                Etcd.TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
        for (RangeStep step : transaction.branch(succeeded)) {
            if (step instanceof Command.RangeTransaction nested) {
                response.addResponsesBuilder()
                        .setResponseTxn(branch(header, nested, nestedOutcomes.next(), nestedOutcomes, results));
            } else {
                response.addResponses(operation(header, (RangeOperation) step, results.next()));
            }
        }
        return response;
    }

    private static Etcd.ResponseOp.Builder operation(Etcd.Header header, RangeOperation operation, RangeResult result) {
        Etcd.ResponseOp.Builder response = Etcd.ResponseOp.newBuilder();
        List<Etcd.KeyValue> keys =
                result.entries().stream().map(EtcdResponses::keyValue).toList();
        if (operation instanceof RangeOperation.Read read) {
            return response.setResponseRange(Etcd.RangeResponse.newBuilder()
                    .setHeader(header)
                    .addAllKvs(keys)
                    .setCount(result.count())
                    .setMore(result.more() && read.limit() > 0));
        }
        if (operation instanceof RangeOperation.Delete) {
            return response.setResponseDeleteRange(Etcd.DeleteResponse.newBuilder()
                    .setHeader(header)
                    .setDeleted(result.count())
                    .addAllPrevKvs(keys));
        }
        Etcd.PutResponse.Builder put = Etcd.PutResponse.newBuilder().setHeader(header);
        keys.forEach(put::setPrevKv);
        return response.setResponsePut(put);
    }
}
