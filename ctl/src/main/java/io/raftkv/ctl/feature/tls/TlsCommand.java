package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl tls} subcommands. */
@Command(
        name = "tls",
        description = "Issue, renew and show node and client certificates.",
        subcommands = {TlsInitCommand.class, TlsAddCommand.class, TlsRenewCommand.class, TlsShowCommand.class})
public final class TlsCommand extends GroupCommand {}
