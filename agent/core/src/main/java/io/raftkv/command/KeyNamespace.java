package io.raftkv.command;

/** The state's two keyspaces. Data requests can access only {@link #DATA}. */
public enum KeyNamespace {
    /** Client data. */
    DATA(0),
    /** Members, tombstones, intents, tokens and leases, which are accessed only by the components that own them. */
    SYSTEM(1);

    private final int code;

    KeyNamespace(int code) {
        this.code = code;
    }

    /** Returns the code that represents this keyspace in log entries and on disk. */
    public int code() {
        return code;
    }

    /**
     * Returns the keyspace for a code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static KeyNamespace ofCode(int code) {
        for (KeyNamespace keyNamespace : values()) {
            if (keyNamespace.code == code) {
                return keyNamespace;
            }
        }
        throw new IllegalArgumentException("unknown key space " + code);
    }
}
