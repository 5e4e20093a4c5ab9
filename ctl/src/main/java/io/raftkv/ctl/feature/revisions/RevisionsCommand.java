package io.raftkv.ctl.feature.revisions;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl revisions} subcommands. */
@Command(
        name = "revisions",
        description = {
            "Enable the revision history, and show its extent.",
            "The history keeps overwritten and deleted values for a limited time. It serves reads at a revision, consistent listings, watches that resume after a restart, and kv undo without a backup."
        },
        subcommands = {RevisionsStatusCommand.class, RevisionsEnableCommand.class})
public final class RevisionsCommand extends GroupCommand {}
