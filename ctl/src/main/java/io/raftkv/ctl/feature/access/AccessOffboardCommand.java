package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl access offboard}, which replaces every credential that a departing person may have. */
@Command(
        name = "offboard",
        description = {
            "Replace every credential that a departing administrator may have.",
            "The command covers the person's tokens, tokens that the person issued, tokens of unknown origin,"
                    + " schedule tokens, the JWT secret, the CA and the backup key. By default, personal and admin"
                    + " tokens are revoked, and other tokens are rotated. Remove the person's SSH access first.",
            "The first run keeps the applications' old secrets valid and exits with code 3. Distribute the new"
                    + " credentials, then run the command with --finish on the same machine.",
            "If the command is interrupted, repeat it. An interrupted restart needs 'raftkvctl op resume' first."
        },
        footer = {
            "raftkvctl access offboard bob --kit new.kit --dry-run",
            "raftkvctl access offboard bob --kit new.kit --rotate deploy",
            "# After the applications have the new tokens and CA file",
            "raftkvctl access offboard bob --kit new.kit --finish"
        })
final class AccessOffboardCommand extends ChangeCommand {
    @Mixin
    private OffboardingOptions options;

    @Mixin
    private PassphraseOption passphrase;

    @Override
    protected Change prepare(Invocation original) throws IOException {
        options.validate();
        ClusterSecurity cluster = ClusterSecurity.fetchForChange(original);
        Invocation invocation = cluster.invocation();
        if (cluster.securityModes().stream().anyMatch(mode -> mode.tokens() != SecurityStage.CLOSED)) {
            throw CtlException.refused(
                    invocation.context().name() + " accepts requests without a token, so nobody can be locked out",
                    "raftkvctl access enable");
        }
        Offboarding offboarding = new Offboarding(cluster, options, passphrase);
        WritableDirectoryCheck.requireWritable(options.kit().toAbsolutePath().getParent());
        if (offboarding.isFirstRun() && Files.exists(options.kit())) {
            throw CtlException.refused(
                    options.kit() + " already exists, and no offboarding of " + options.person()
                            + " is in progress on this machine",
                    "to start an offboarding, choose a new file and a passphrase that the person does not know");
        }
        return RestartRoundCoordinator.change(cluster, offboarding.plan(), () -> {
            invocation.info("the recovery kit needs a passphrase that " + options.person() + " does not know");
            return offboarding.execute();
        });
    }
}
