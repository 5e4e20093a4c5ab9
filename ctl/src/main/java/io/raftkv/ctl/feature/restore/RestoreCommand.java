package io.raftkv.ctl.feature.restore;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.RestoreCommand.RestorePlanCommand;
import io.raftkv.ctl.feature.restore.RestoreCommand.RestoreRunCommand;
import io.raftkv.ctl.feature.restore.keys.RestoreKeysCommand;
import io.raftkv.ctl.feature.restore.run.PreparedRestore;
import io.raftkv.ctl.feature.restore.run.RestoreOptions;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements the {@code raftkvctl restore} command group. */
@Command(
        name = "restore",
        description = "Restore a cluster, a stopped node or selected keys from a backup.",
        subcommands = {RestorePlanCommand.class, RestoreRunCommand.class, RestoreKeysCommand.class})
public final class RestoreCommand extends GroupCommand {
    /** Implements {@code raftkvctl restore plan}. */
    @Command(
            name = "plan",
            description = {
                "Preview a restore without changing anything.",
                "Local archives are verified. For a remote repository, the plan is based on the catalog where"
                        + " possible, without downloading or verifying the archives. The actual restore verifies"
                        + " every archive before it stops any node."
            },
            footer = {
                "raftkvctl restore plan latest --repo main",
                "raftkvctl restore plan --repo main --to-time '2h ago'"
            })
    static final class RestorePlanCommand extends CtlCommand {
        @Mixin
        private RestoreOptions options;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            try (PreparedRestore restore = PreparedRestore.prepare(invocation, options, true)) {
                invocation.print(restore.plan().report());
            }
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl restore run}. */
    @Command(
            name = "run",
            description = {
                "Restore a cluster or a stopped node from a backup.",
                "For a point-in-time restore, use --to-time or --to-index with any point that the backups cover.",
                "Every archive is verified before any node is stopped. The existing data is moved to"
                        + " another directory, not deleted.",
                "After a cluster restore, that data gets a final backup, and the last line shows how to undo the restore.",
                "If the restore is interrupted, resume it with 'raftkvctl op resume' or roll it back with 'raftkvctl"
                        + " op abort'.",
                "Exits with code 6 if the target cluster contains keys and its cluster ID differs from the backup's."
                        + " To replace its data anyway, pass the target cluster's ID to --confirm.",
                "Exits with code 3 if the data is restored, but the final backup of a cluster that had a leader failed, or revisions may repeat because the agent is older than 2.0.",
                "Exits with code 9 if an agent is using the data directory, 11 if an archive is corrupt,"
                        + " or 12 if the restore failed and was rolled back. Exits with code 20 if no backup"
                        + " covers the index or time, and reports the nearest restorable points. Exits with code 18 if a"
                        + " host has too little disk space."
            },
            footer = {
                "raftkvctl restore run latest --repo main",
                "raftkvctl restore run --repo main --to-time '2026-12-17 13:55'",
                "# Restore the data directory of a stopped node",
                "raftkvctl restore run before-upgrade.tar.gz --data-dir /var/lib/raftkv"
            })
    static final class RestoreRunCommand extends ChangeCommand {
        @Mixin
        private RestoreOptions options;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            PreparedRestore restore = hold(PreparedRestore.prepare(invocation, options, isDryRun()));
            Consent consent = consent(invocation, restore);
            return Change.of(invocation, restore.plan(), consent, restore::run);
        }

        /**
         * Asks for confirmation. Overwriting a different cluster requires its ID, which cannot be typed out of habit.
         */
        private Consent consent(Invocation invocation, PreparedRestore restore) {
            Optional<String> other = restore.otherCluster();
            if (other.isEmpty()) {
                return Consent.IRREVERSIBLE;
            }
            boolean interactive = invocation.changeOptions().confirm().isEmpty() && invocation.canPrompt();
            if (!isDryRun()
                    && !interactive
                    && !invocation.changeOptions().confirm().equals(other)) {
                throw CtlException.refused(
                        "the backup is from another cluster, and would replace this one, " + other.get()
                                + "; nothing was changed",
                        "raftkvctl restore plan shows both clusters;"
                                + command(" to replace this cluster anyway: --confirm %s", other.get()));
            }
            return Consent.byName(other.get()).showingConsequences();
        }
    }
}
