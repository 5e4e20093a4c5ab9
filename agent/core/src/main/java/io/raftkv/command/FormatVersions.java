package io.raftkv.command;

/** The versions of the command and snapshot formats. A cluster writes a version only once it uses that feature. */
public final class FormatVersions {
    public static final int INITIAL = 1;
    /** Adds the service clock, TTLs and sessions. */
    public static final int TTL = 2;
    /** Adds what the Consul API needs: flags, transactions, lock delays and tombstones. */
    public static final int CONSUL = 3;
    /** Adds the revision history, key versions, and the transactions that the etcd API needs. */
    public static final int HISTORY = 4;

    /** Adds nested transactions. */
    public static final int NESTING = 5;

    private FormatVersions() {}
}
