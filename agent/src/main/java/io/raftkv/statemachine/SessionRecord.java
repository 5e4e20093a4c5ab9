package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.SessionOptions;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A session as stored in the system space. Renewal times are not stored, because only the leader tracks them.
 *
 * @param name a display name
 * @param by the identity that opened the session; empty for an unauthenticated client
 * @param endedAt empty while the session is active. For an ended session that still has keys, the index entry at which
 *     their deletion resumes
 * @param options {@code null} for a session of the native API
 */
public record SessionRecord(long ttlMillis, Bytes name, Bytes by, Bytes endedAt, SessionOptions options) {
    private static final String PREFIX = "session/";
    public static final KeyRange ALL = KeyRange.prefix(Bytes.utf8(PREFIX));

    /** Returns the session, unless it has ended or never existed. */
    public static Optional<SessionRecord> readActive(KeySpaceReader state, long id) {
        return Optional.ofNullable(state.get(KeyNamespace.SYSTEM, key(id)))
                .map(SessionRecord::decode)
                .filter(session -> !session.hasEnded());
    }

    SessionRecord endingAt(Bytes indexEntry) {
        return new SessionRecord(ttlMillis, name, by, indexEntry, options);
    }

    public static Bytes key(long id) {
        return Bytes.utf8(PREFIX + HexFormat.of().toHexDigits(id));
    }

    public static long idOf(Bytes key) {
        return HexFormat.fromHexDigitsToLong(key.toUtf8().substring(PREFIX.length()));
    }

    public boolean hasEnded() {
        return !endedAt.isEmpty();
    }

    public Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(Long.BYTES
                + 3 * Integer.BYTES
                + name.length()
                + by.length()
                + endedAt.length()
                + (options == null ? 0 : options.encodedBytes()));
        target.putLong(ttlMillis);
        for (Bytes field : new Bytes[] {name, by, endedAt}) {
            target.putInt(field.length()).put(field.unsafeArray());
        }
        if (options != null) {
            options.encode(target);
        }
        return Bytes.wrap(target.array());
    }

    public static SessionRecord decode(StoredValue stored) {
        ByteBuffer source = ByteBuffer.wrap(stored.value().unsafeArray());
        return new SessionRecord(
                source.getLong(),
                field(source),
                field(source),
                field(source),
                source.hasRemaining() ? SessionOptions.decode(source) : null);
    }

    private static Bytes field(ByteBuffer source) {
        byte[] field = new byte[source.getInt()];
        source.get(field);
        return Bytes.wrap(field);
    }
}
