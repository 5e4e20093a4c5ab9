package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl whoami}, which verifies the caller's token and shows its permissions. */
@Command(
        name = "whoami",
        description = {
            "Verify your token and show its permissions.",
            "Exits with code 5 if the cluster rejects the token."
        },
        footer = {"raftkvctl whoami", "raftkvctl whoami --token-file billing.token"})
public final class WhoAmICommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.print(report(invocation, invocation.client().whoAmI()));
        return ExitCode.OK;
    }

    static CommandReport report(Invocation invocation, WhoAmIResponse identity) {
        String cluster = invocation.context().name();
        CommandReport report = CommandReport.of("WhoAmI", identity).name(identity.name());
        if (identity.isAnybody()) {
            return report.line(cluster, " is unsecured: no token is required, and every client has full access");
        }
        report.line(
                "you are ",
                identity.name(),
                " in ",
                cluster,
                ": ",
                GrantFormat.describe(identity.grants()),
                ", ",
                TokenExpiryOption.describeValidity(identity.expiresMs()));
        return identity.superseded()
                ? report.line("your token was rotated, and the secret that you are using expires soon")
                : report;
    }
}
