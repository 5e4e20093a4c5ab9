package io.raftkv.command;

/** The two key ranges of the state. Data requests can only ever name {@link #DATA}. */
public enum KeyNamespace {
    /** What clients store. */
    DATA(0),
    /** Members, tombstones, intents, API keys, leases: reached only through the procedures that own them. */
    SYSTEM(1);

    private final int code;

    KeyNamespace(int code) {
        this.code = code;
    }

    /** The number that stands for this space in log entries and on disk. */
    public int code() {
        return code;
    }

    /** @throws IllegalArgumentException for a number that no version of this format wrote */
    public static KeyNamespace ofCode(int code) {
        for (KeyNamespace keyNamespace : values()) {
            if (keyNamespace.code == code) {
                return keyNamespace;
            }
        }
        throw new IllegalArgumentException("unknown key space " + code);
    }
}
