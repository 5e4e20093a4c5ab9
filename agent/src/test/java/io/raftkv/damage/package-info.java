/**
 * Corrupts a stopped node's data directory, and then runs the real startup sequence: the start rules, WAL recovery and
 * the rebuilding of the state from the snapshot and the log. The node must recover the same data, recover a clean
 * prefix after a torn tail, or refuse to start and name the file and the remedy. {@code raftkv-agent offline check}
 * must reach the same conclusion.
 */
package io.raftkv.damage;
