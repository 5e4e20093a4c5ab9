package io.raftkv.ctl.feature.etcd;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl etcd} subcommands. */
@Command(
        name = "etcd",
        description = {
            "Enable the experimental etcd API, and show its endpoints.",
            "Kubernetes, etcdctl and etcd's client libraries use this API. See 'raftkvctl runbook show kubernetes'."
        },
        subcommands = {EtcdStatusCommand.class, EtcdEnableCommand.class})
public final class EtcdCommand extends GroupCommand {}
