package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * A session, as the system space holds it. When it was renewed is not in here: only the leader knows that.
 *
 * @param name for people
 * @param by who opened it; empty for somebody without credentials
 * @param endedAt empty while it lives. Else it has ended, but still has keys, from this entry of their index on
 */
public record SessionRecord(long ttlMillis, Bytes name, Bytes by, Bytes endedAt) {
    private static final String PREFIX = "session/";
    public static final KeyRange ALL = KeyRange.prefix(Bytes.utf8(PREFIX));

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
        ByteBuffer target =
                ByteBuffer.allocate(Long.BYTES + 3 * Integer.BYTES + name.length() + by.length() + endedAt.length());
        target.putLong(ttlMillis);
        for (Bytes field : new Bytes[] {name, by, endedAt}) {
            target.putInt(field.length()).put(field.unsafeArray());
        }
        return Bytes.wrap(target.array());
    }

    public static SessionRecord decode(StoredValue stored) {
        ByteBuffer source = ByteBuffer.wrap(stored.value().unsafeArray());
        return new SessionRecord(source.getLong(), field(source), field(source), field(source));
    }

    private static Bytes field(ByteBuffer source) {
        byte[] field = new byte[source.getInt()];
        source.get(field);
        return Bytes.wrap(field);
    }
}
