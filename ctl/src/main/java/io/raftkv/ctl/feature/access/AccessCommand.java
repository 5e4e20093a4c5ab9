package io.raftkv.ctl.feature.access;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.access.AccessCommand.AccessShowCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl access} subcommands. */
@Command(
        name = "access",
        description = "Manage TLS and authentication, the JWT secret and offboarding.",
        subcommands = {
            AccessShowCommand.class,
            AccessEnableCommand.class,
            AccessDisableCommand.class,
            AccessRotateCommand.class,
            AccessOffboardCommand.class
        })
public final class AccessCommand extends GroupCommand {
    /** Implements {@code raftkvctl access show}, which shows each node's TLS and authentication settings. */
    @Command(
            name = "show",
            description = {
                "Show each node's TLS and authentication settings.",
                "While TLS and authentication are being enabled or disabled, also lists the clients that still"
                        + " connect without TLS or a token."
            },
            footer = {"raftkvctl access show"})
    static final class AccessShowCommand extends CtlCommand {
        @Override
        protected ExitCode run(Invocation invocation) {
            ClusterSecurity cluster = ClusterSecurity.fetch(invocation);
            invocation.print(AccessStatusFormatter.of(cluster, InsecureClients.of(cluster)));
            return cluster.silent().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }
}
