package io.raftkv.ctl.feature.consul;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl consul} subcommands. */
@Command(
        name = "consul",
        description = {
            "Enable the Consul-compatible API, and list or end sessions.",
            "Programs such as Patroni, Vault, Terraform and Traefik use this API for keys, locks and transactions."
                    + " Service discovery, DNS and health checks are not offered."
        },
        subcommands = {ConsulStatusCommand.class, ConsulEnableCommand.class, ConsulSessionsCommand.class})
public final class ConsulCommand extends GroupCommand {}
