package io.raftkv.ctl.base.client;

/**
 * The consistency and rate limit of a backup request.
 *
 * @param stale whether to skip the quorum check that the node has every acknowledged write
 * @param kibibytesPerSecond the rate limit, or 0 for none other than the agent's own throttling in favor of clients
 */
public record BackupRequestOptions(boolean stale, int kibibytesPerSecond) {
    String query() {
        return "consistency=" + (stale ? "stale" : "linearizable")
                + (kibibytesPerSecond == 0 ? "" : "&rate=" + kibibytesPerSecond);
    }
}
