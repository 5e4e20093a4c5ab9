package io.raftkv.raft;

import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import java.util.List;

/**
 * The result of applying a proposed entry.
 *
 * @param applyBegunNanos the {@link System#nanoTime} at which this node began to apply the entry
 * @param forceNanos the duration of the local write and fsync, or -1 if unknown
 */
public record ProposalResult(
        LogPosition position, List<CommandResult> results, long applyBegunNanos, long forceNanos) {}
