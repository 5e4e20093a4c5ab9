package io.raftkv.ctl.base.client;

/**
 * The consistency and rate limit of a backup request.
 *
 * @param stale whether to skip the quorum check that the node has every acknowledged write
 * @param kibibytesPerSecond the rate limit, or 0 for none other than the agent's own throttling in favor of clients
 * @param compressLocally whether this process compresses incremental backups, which saves CPU time on the node but uses
 *     more bandwidth
 */
public record BackupRequestOptions(boolean stale, int kibibytesPerSecond, boolean compressLocally) {
    public BackupRequestOptions(boolean stale, int kibibytesPerSecond) {
        this(stale, kibibytesPerSecond, false);
    }

    String query() {
        return "consistency=" + (stale ? "stale" : "linearizable")
                + (kibibytesPerSecond == 0 ? "" : "&rate=" + kibibytesPerSecond);
    }
}
