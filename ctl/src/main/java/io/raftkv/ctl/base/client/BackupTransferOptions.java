package io.raftkv.ctl.base.client;

/**
 * How an agent shall give out a backup.
 *
 * @param stale whether to skip the check with a quorum that the node has every acknowledged write
 * @param kibibytesPerSecond at most; 0 for no limit but the agent's own consideration for its clients
 */
public record BackupTransferOptions(boolean stale, int kibibytesPerSecond) {
    String query() {
        return "consistency=" + (stale ? "stale" : "linearizable")
                + (kibibytesPerSecond == 0 ? "" : "&rate=" + kibibytesPerSecond);
    }
}
