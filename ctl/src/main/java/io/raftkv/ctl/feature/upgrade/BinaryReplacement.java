package io.raftkv.ctl.feature.upgrade;

/**
 * The replacement of one node's agent binary.
 *
 * @param from the identifier of the installed binary
 * @param to the identifier of its replacement
 * @param running the version that the node runs, or {@code null} if it does not respond
 */
record BinaryReplacement(String node, String from, String to, String running, String version, String revision) {
    boolean isNeeded() {
        return !from.equals(to);
    }
}
