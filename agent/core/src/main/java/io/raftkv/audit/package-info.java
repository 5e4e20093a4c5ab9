/**
 * Audit log files, which hold one JSON line per event, are rotated by size and are read newest first. The format is
 * described in {@code agent/docs/formats/audit.md}.
 *
 * <p>Invariants: each line is written in one append and never modified; lines are lost only when the oldest file is
 * deleted; files are accessible only to their owner. Several processes may append to the same log, and a torn last line
 * affects no other line. This leaf package does not interpret the lines. It is used by {@code http} for the agent's log
 * and by {@code raftkvctl} for the user's log.
 */
package io.raftkv.audit;
