package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.feature.backup.create.BackupCreateCommand;
import io.raftkv.ctl.feature.backup.create.BackupFollowCommand;
import io.raftkv.ctl.feature.backup.drill.BackupDrillCommand;
import io.raftkv.ctl.feature.backup.manage.BackupBranchCommand;
import io.raftkv.ctl.feature.backup.manage.BackupCopyCommand;
import io.raftkv.ctl.feature.backup.manage.BackupListCommand;
import io.raftkv.ctl.feature.backup.manage.BackupPruneCommand;
import io.raftkv.ctl.feature.backup.manage.BackupShowCommand;
import io.raftkv.ctl.feature.backup.manage.BackupStatusCommand;
import io.raftkv.ctl.feature.backup.manage.BackupVerifyCommand;
import io.raftkv.ctl.feature.backup.schedule.BackupReleaseCommand;
import io.raftkv.ctl.feature.backup.schedule.BackupScheduleCommand;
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
