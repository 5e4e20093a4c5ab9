package io.raftkv.rocks;

import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KeySpaceException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes the state's header and metadata keys, as specified in {@code agent/docs/formats/state.md}, version 1. */
final class StateEncoding {
    static final int VERSION = 1;

    private static final byte[] HEADER_KEY = "header".getBytes(StandardCharsets.US_ASCII);
    private static final String LOCAL_PREFIX = "local/";
    private static final int HEADER_BYTES = 1 + 9 * Long.BYTES;

    private StateEncoding() {}

    static byte[] headerKey() {
        return HEADER_KEY;
    }

    static byte[] localKey(String name) {
        return (LOCAL_PREFIX + name).getBytes(StandardCharsets.US_ASCII);
    }

    static byte[] encode(StateHeader header) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .put((byte) VERSION)
                .putLong(header.applied().term())
                .putLong(header.applied().index())
                .putLong(header.revision())
                .putLong(header.stampMillis())
                .putLong(header.epoch())
                .putLong(header.keyCount())
                .putLong(header.dataBytes())
                .putLong(header.hash().high())
                .putLong(header.hash().low())
                .array();
    }

    /**
     * Decodes the header.
     *
     * @param bytes {@code null} for a state without any commit
     * @throws KeySpaceException if the header has another format version
     */
    static StateHeader decodeHeader(byte[] bytes) {
        if (bytes == null) {
            return StateHeader.EMPTY;
        }
        if (bytes.length != HEADER_BYTES || bytes[0] != VERSION) {
            throw new KeySpaceException("the state's header is not of version " + VERSION, null);
        }
        ByteBuffer source = ByteBuffer.wrap(bytes, 1, HEADER_BYTES - 1);
        return new StateHeader(
                new LogPosition(source.getLong(), source.getLong()),
                source.getLong(),
                source.getLong(),
                source.getLong(),
                source.getLong(),
                source.getLong(),
                new StateHash(source.getLong(), source.getLong()));
    }
}
