package io.raftkv.ctl.feature.upgrade;

/**
 * One program for another, on one node.
 *
 * @param from mark of the program that is there
 * @param to mark of the one that takes its place
 * @param running version that the node runs; {@code null} for one that does not answer
 */
record BinaryReplacement(String node, String from, String to, String running, String version, String revision) {
    boolean isNeeded() {
        return !from.equals(to);
    }
}
