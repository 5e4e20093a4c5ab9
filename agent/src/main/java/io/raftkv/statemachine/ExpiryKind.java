package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.util.Arrays;

/** The kinds of key expiry and their indexes. */
public enum ExpiryKind {
    DEADLINE(1, "due/"),
    /** The key is deleted when its session ends. */
    SESSION(2, "of/"),
    /** The key is released, and remains, when its session ends. */
    LOCK(3, "of/");

    private final byte code;
    final String prefix;

    ExpiryKind(int code, String prefix) {
        this.code = (byte) code;
        this.prefix = prefix;
    }

    /** Returns the key range of the entire index. */
    public KeyRange index() {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    /** Decodes the data key from an index entry. */
    public Bytes keyOf(Bytes indexKey) {
        return Bytes.wrap(Arrays.copyOfRange(indexKey.unsafeArray(), prefix.length() + Long.BYTES, indexKey.length()));
    }

    byte code() {
        return code;
    }

    static ExpiryKind ofCode(byte code) {
        for (ExpiryKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new KeySpaceException("a stored value has an unknown expiry type " + code, null);
    }
}
