package io.raftkv.wal;

/** The type of a WAL entry. The codes are part of the on-disk format. */
public enum WalEntryType {
    /** Written by a new leader to commit its term. Has no payload. */
    NO_OP(1),
    /** State machine commands. */
    DATA(2),
    /** A Raft configuration: voters and nonvoters, before and after. */
    CONFIGURATION(3);

    private final int code;

    WalEntryType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /**
     * Returns the type for a code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static WalEntryType ofCode(int code) {
        for (WalEntryType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException("unknown entry type " + code);
    }
}
