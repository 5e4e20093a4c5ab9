package io.raftkv.statemachine;

import io.raftkv.command.CommandResult;
import io.raftkv.command.StateHeader;
import java.util.List;

/**
 * The result of applying a batch of entries.
 *
 * @param results for each entry, one result per command; empty for a skipped entry
 * @param changes the net effect of all entries, which may omit records of the revision history
 */
public record ApplyResult(
        List<List<CommandResult>> results,
        ChangeSet changes,
        AppliedChanges appliedChanges,
        StateHeader header,
        List<HistoryLossCause> historyLosses) {}
