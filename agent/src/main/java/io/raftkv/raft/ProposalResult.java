package io.raftkv.raft;

import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import java.util.List;

/**
 * The effect of one entry.
 *
 * @param applyBegunNanos {@link System#nanoTime} when this node began to apply it
 * @param forceNanos how long this node's own write and force of it took, -1 when that is not known
 */
public record ProposalResult(
        LogPosition position, List<CommandResult> results, long applyBegunNanos, long forceNanos) {}
