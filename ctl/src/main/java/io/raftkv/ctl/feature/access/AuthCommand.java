package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Offers {@code access enable} and {@code access disable} under the names that etcdctl uses. */
@Command(
        name = "auth",
        description = "Alias for 'access enable' and 'access disable'.",
        subcommands = {AuthCommand.Enable.class, AuthCommand.Disable.class})
public final class AuthCommand extends GroupCommand {
    @Command(
            name = "enable",
            description = {
                "Enable TLS and authentication on a running cluster.",
                "This is an alias. See 'raftkvctl help access enable' for details."
            },
            footer = "raftkvctl auth enable --dry-run")
    static final class Enable extends AccessEnableCommand {}

    @Command(
            name = "disable",
            description = {
                "Disable TLS and authentication on a running cluster.",
                "This is an alias. See 'raftkvctl help access disable' for details."
            },
            footer = "raftkvctl auth disable --dry-run")
    static final class Disable extends AccessDisableCommand {}
}
