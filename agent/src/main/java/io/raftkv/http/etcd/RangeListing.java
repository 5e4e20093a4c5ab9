package io.raftkv.http.etcd;

import com.google.protobuf.CodedOutputStream;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.KeyRange;
import io.raftkv.command.RangeOperation;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.ResponseChunk;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.node.revision.RevisionReaderCache;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Produces the response to a {@code Range} in key order, in chunks from one view. The response is a single message that
 * begins with its length, so the scan for the first chunk also measures the other chunks. Each instance is used once.
 */
final class RangeListing {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 1024;

    private final RangeOperation.Read read;
    private final long requestedRevision;
    private final RevisionReaderCache oldRevisions;
    private long scannedKeys;
    private long selectedKeys;
    private long unsentBytes;
    /** The first key after the limit, or {@code null} if there is none. */
    private Bytes firstOmitted;

    /** @param requestedRevision 0 for the current revision */
    RangeListing(RangeOperation.Read read, long requestedRevision, RevisionReaderCache oldRevisions) {
        this.read = read;
        this.oldRevisions = oldRevisions;
        this.requestedRevision = requestedRevision;
    }

    /** Returns the state that a request with this revision reads. */
    static KeySpaceReader stateAt(
            RevisionReaderCache oldRevisions, KeySpaceReader view, long revision, KeyRange range) {
        if (revision > view.header().revision()) {
            throw EtcdError.FUTURE_REVISION.exception();
        }
        return revision <= 0 ? view : oldRevisions.at(view, revision, range);
    }

    ResponseChunk first(KeySpaceReader view, EtcdResponses responses, RangeCounter counter) {
        Chunk chunk = new Chunk();
        Function<KeyRange, KeySpaceReader> stateFor = range -> stateAt(oldRevisions, view, requestedRevision, range);
        stateFor.apply(read.range())
                .scanData(read.range(), read.descending(), (key, value) -> measure(value.toEntry(key), chunk));
        long revision = view.header().revision();
        long omittedKeys = firstOmitted == null
                ? 0
                : counter.count(stateFor, requestedRevision > 0 ? requestedRevision : revision, from(firstOmitted));
        Etcd.RangeResponse summary = Etcd.RangeResponse.newBuilder()
                .setHeader(responses.header(revision))
                .setCount(scannedKeys + omittedKeys)
                .setMore(firstOmitted != null && read.limit() > 0)
                .build();
        view.reserveMemory(chunk.bytes);
        return new ResponseChunk(
                Bytes.wrap(GrpcFraming.encodeStart((int) unsentBytes, summary, chunk.fields.build())),
                Optional.ofNullable(chunk.next));
    }

    private boolean measure(KeyEntry entry, Chunk chunk) {
        if (read.selects(entry)) {
            if (selectedKeys++ == read.limit()) {
                firstOmitted = entry.key();
                return false;
            }
            unsentBytes += chunk.tryAdd(entry) ? 0 : fieldBytes(encode(entry));
            if (chunk.bytes + unsentBytes > MESSAGE_BYTES_MAX) {
                throw new ApiException(ErrorCode.TOO_LARGE, "the response would exceed 2 GiB: set a limit");
            }
        }
        scannedKeys++;
        return true;
    }

    ResponseChunk next(KeySpaceReader view, Bytes start) {
        Chunk chunk = new Chunk();
        stateAt(oldRevisions, view, requestedRevision, from(start))
                .scanData(from(start), read.descending(), (key, value) -> {
                    KeyEntry entry = value.toEntry(key);
                    return !key.equals(firstOmitted) && (!read.selects(entry) || chunk.tryAdd(entry));
                });
        view.reserveMemory(chunk.bytes);
        return new ResponseChunk(Bytes.wrap(chunk.fields.build().toByteArray()), Optional.ofNullable(chunk.next));
    }

    /** Returns the part of the range that the scan reaches from this key on. */
    private KeyRange from(Bytes key) {
        return read.descending()
                ? new KeyRange(read.range().start(), key.successor())
                : new KeyRange(key, read.range().end());
    }

    private Etcd.KeyValue encode(KeyEntry entry) {
        return EtcdResponses.keyValue(read.values() ? entry : entry.withoutValue());
    }

    private static int fieldBytes(Etcd.KeyValue field) {
        return CodedOutputStream.computeMessageSize(Etcd.RangeResponse.KVS_FIELD_NUMBER, field);
    }

    private final class Chunk {
        private static final int KEYS_MAX = 10_000;

        private final Etcd.RangeResponse.Builder fields = Etcd.RangeResponse.newBuilder();
        private long bytes;
        private Bytes next;

        boolean tryAdd(KeyEntry entry) {
            if (bytes >= CHUNK_BYTES || fields.getKvsCount() == KEYS_MAX) {
                next = Objects.requireNonNullElse(next, entry.key());
                return false;
            }
            Etcd.KeyValue field = encode(entry);
            fields.addKvs(field);
            bytes += fieldBytes(field);
            return true;
        }
    }
}
