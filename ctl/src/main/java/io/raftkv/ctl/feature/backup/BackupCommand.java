package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl backup} subcommands. */
@Command(
        name = "backup",
        description = "Create, verify, test and prune backups.",
        subcommands = {
            BackupCreateCommand.class,
            BackupFollowCommand.class,
            BackupListCommand.class,
            BackupShowCommand.class,
            BackupVerifyCommand.class,
            BackupDrillCommand.class,
            BackupCopyCommand.class,
            BackupStatusCommand.class,
            BackupPruneCommand.class,
            BackupBranchCommand.class,
            BackupReleaseCommand.class,
            BackupScheduleCommand.class
        })
public final class BackupCommand extends GroupCommand {}
