package io.raftkv.ctl.feature.upgrade;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.config.LoopbackPorts;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Refuses a change between versions that interpret a node's addresses differently. An upgrade would cut off the node's
 * clients or peers, and a downgrade would open its {@link LoopbackPorts} to the network.
 */
final class ListenAddressCheck {
    private final Invocation invocation;
    private final Map<String, String> commandsByNode = new ConcurrentSkipListMap<>();
    private volatile boolean downgrade;

    ListenAddressCheck(Invocation invocation) {
        this.invocation = invocation;
    }

    /** Returns whether a running node keeps its reach with the version. May be called concurrently. */
    boolean passes(NodeStatus node, String version) {
        boolean toOlder = AgentVersions.isOlder(version, LoopbackPorts.FIRST_VERSION);
        if (toOlder == AgentVersions.isOlder(node.version(), LoopbackPorts.FIRST_VERSION)) {
            return true;
        }
        NodeEntry entry = invocation.node(node.id());
        Function<String, Optional<String>> settings =
                NodeStartupConfig.of(invocation.cluster(), entry).next()::value;
        List<String> options = new ArrayList<>();
        LoopbackPorts.of(settings)
                .on(toOlder ? LoopbackPorts.LOOPBACK : LoopbackPorts.ALL_INTERFACES)
                .forEach((key, address) -> options.addAll(List.of("--set", key + "=" + address)));
        boolean staysOnLoopback = toOlder || options.isEmpty();
        if (staysOnLoopback
                && LoopbackPorts.defaultsToLocalNames(settings)
                && !invocation.hosts().isPlayground(entry)) { // A playground's installer sets the names.
            options.addAll(List.of("--set", "server.names=auto"));
        }
        if (options.isEmpty()) {
            return true;
        }
        options.addAll(invocation.globalOptions().connectionArguments());
        downgrade = toOlder;
        commandsByNode.put(node.id(), command("raftkvctl config apply --node %s %s", node.id(), options));
        return false;
    }

    /** @throws CtlException if any node has not passed */
    void requireAllPassed() {
        if (commandsByNode.isEmpty()) {
            return;
        }
        String nodes = String.join(", ", commandsByNode.keySet());
        String problem = downgrade
                ? "that version would open " + nodes + " to unauthenticated clients beyond this host"
                : "the new version would cut off the clients or peers of " + nodes
                        + ", because by default it accepts only local clients on a port without authentication";
        throw CtlException.refused(
                problem + "; nothing was changed",
                "secure the cluster: "
                        + command(
                                        "raftkvctl access enable %s",
                                        invocation.globalOptions().connectionArguments())
                                .strip()
                        + "\nor keep it unsecured: " + String.join("\nthen: ", commandsByNode.values())
                        + "\nfor the details: raftkvctl runbook show upgrade");
    }
}
