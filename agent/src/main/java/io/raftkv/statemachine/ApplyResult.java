package io.raftkv.statemachine;

import io.raftkv.command.CommandResult;
import io.raftkv.command.StateHeader;
import java.util.List;

/**
 * The effect of several entries.
 *
 * @param results per entry its results, one per command; empty for an entry that was skipped
 * @param changes the net effect of all of them
 */
public record ApplyResult(
        List<List<CommandResult>> results, ChangeSet changes, AppliedChanges trail, StateHeader header) {}
