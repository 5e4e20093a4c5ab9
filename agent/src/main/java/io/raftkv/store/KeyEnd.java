package io.raftkv.store;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * How a key ends if nobody deletes it. Each such key has an entry in an index of the system space, which is in the order
 * of the deadlines, or of the sessions. So nobody has to look at all keys to find those that end.
 *
 * @param number the deadline on the service clock, or the id of the session
 */
public record KeyEnd(Kind kind, long number) {
    /** The two kinds, and their indexes. */
    public enum Kind {
        DEADLINE(1, "due/"),
        SESSION(2, "of/");

        private final byte code;
        private final String prefix;

        Kind(int code, String prefix) {
            this.code = (byte) code;
            this.prefix = prefix;
        }

        /** The whole index. */
        public KeyRange index() {
            return KeyRange.prefix(Bytes.utf8(prefix));
        }

        /** The end that an entry of this index stands for. */
        public KeyEnd endOf(Bytes entry) {
            return new KeyEnd(this, ByteBuffer.wrap(entry.unsafeArray()).getLong(prefix.length()));
        }

        /** The key that an entry of this index stands for. */
        public Bytes keyOf(Bytes entry) {
            return Bytes.wrap(Arrays.copyOfRange(entry.unsafeArray(), prefix.length() + Long.BYTES, entry.length()));
        }

        byte code() {
            return code;
        }

        static Kind ofCode(byte code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new KeySpaceFailure("a stored value has an unknown expiry type " + code, null);
        }
    }

    public static KeyEnd at(long deadlineMillis) {
        return new KeyEnd(Kind.DEADLINE, deadlineMillis);
    }

    public static KeyEnd with(long session) {
        return new KeyEnd(Kind.SESSION, session);
    }

    /** The entry in the index of a key with this end. */
    public Bytes entry(Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(kind.prefix.length() + Long.BYTES + key.length())
                .put(kind.prefix.getBytes(StandardCharsets.US_ASCII))
                .putLong(number)
                .put(key.unsafeArray())
                .array());
    }

    /** The entries of all keys with this end. */
    public KeyRange entries() {
        return KeyRange.prefix(entry(Bytes.EMPTY));
    }

    /** Why a key was removed that no client deleted. */
    public enum Cause {
        /** Its time to live was over. */
        EXPIRED,
        /** Its session ended. */
        SESSION
    }
}
