package io.raftkv.command;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;

/**
 * The session settings that format version 3 adds.
 *
 * @param releasesKeys whether locked keys remain, without a holder, when the session ends
 * @param lockDelayNanos the time after the session's end during which its keys cannot be locked
 * @param ttlLabel the TTL as the client wrote it, for display
 * @param nodeLabel the node that the client associated with the session, for display
 */
public record SessionOptions(boolean releasesKeys, long lockDelayNanos, Bytes ttlLabel, Bytes nodeLabel) {
    private static final long LOCK_DELAY_MILLIS_MAX = 60_000;

    public SessionOptions {
        Check.argument(lockDelayNanos >= 0, "the lock delay is negative: %s", lockDelayNanos);
    }

    /** Returns the delay that takes effect. Clients that cannot send 0 disable the delay by asking for 1 ms. */
    public long effectiveLockDelayMillis() {
        long millis = lockDelayNanos / 1_000_000;
        return millis <= 1 ? 0 : Math.min(millis, LOCK_DELAY_MILLIS_MAX);
    }

    public int encodedBytes() {
        return 1 + Long.BYTES + 2 * Integer.BYTES + ttlLabel.length() + nodeLabel.length();
    }

    /** Writes the encoding that the log and the state share. */
    public void encode(ByteBuffer target) {
        target.put((byte) (releasesKeys ? 1 : 0)).putLong(lockDelayNanos);
        target.putInt(ttlLabel.length()).put(ttlLabel.unsafeArray());
        target.putInt(nodeLabel.length()).put(nodeLabel.unsafeArray());
    }

    /** @throws IllegalArgumentException if a field is invalid */
    public static SessionOptions decode(ByteBuffer source) {
        byte releases = source.get();
        Check.argument(releases == 0 || releases == 1, "unknown session behavior %s", releases);
        return new SessionOptions(releases == 1, source.getLong(), label(source), label(source));
    }

    private static Bytes label(ByteBuffer source) {
        int length = source.getInt();
        Check.argument(length >= 0 && length <= source.remaining(), "invalid label length %s", length);
        byte[] label = new byte[length];
        source.get(label);
        return Bytes.wrap(label);
    }
}
