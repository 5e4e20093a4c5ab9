package io.raftkv.ctl.base.host;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.util.ShellCommand;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Provides access to the hosts in an inventory. Connections are shared and are closed with this object. Thread-safe.
 */
public final class HostConnector implements AutoCloseable {
    /** The variable that names an ssh_config(5) file, for jump hosts and keys other than the user's. */
    public static final String SSH_CONFIG = "RAFTKVCTL_SSH_CONFIG";
    /** The variable that names an alternative program that accepts the arguments of {@code ssh}. */
    public static final String SSH_PROGRAM = "RAFTKVCTL_SSH";

    private final Map<String, String> environment;
    private final Function<NodeEntry, Optional<HostService>> serviceLookup;
    private final Map<String, Host> hosts = new HashMap<>();
    private SshConnectionPool connections;

    /** @param serviceLookup finds the service of a node that systemd does not manage */
    public HostConnector(Map<String, String> environment, Function<NodeEntry, Optional<HostService>> serviceLookup) {
        this.environment = Map.copyOf(environment);
        this.serviceLookup = serviceLookup;
    }

    /** Returns the node's host without connecting to it. */
    public synchronized Host host(NodeEntry node) {
        return hosts.computeIfAbsent(node.id(), id -> new Host(id, runner(node), node.sudo()));
    }

    /** Returns the local machine, which need not run a node. */
    public Host thisMachine() {
        return Host.local(Host.THIS_MACHINE);
    }

    /** Returns the node's service without connecting to its host. */
    public HostService service(NodeEntry node) {
        Optional<HostService> other = node.isLocal() ? serviceLookup.apply(node) : Optional.empty();
        return other.orElseGet(() -> new SystemdService(host(node), node.serviceName()));
    }

    /**
     * Returns the command that an operator types on this machine to run a shell line on a node's host, with sudo if
     * raftkvctl would use it.
     */
    public String manualCommand(NodeEntry node, String line) {
        String hostLine = node.sudo() ? "sudo " + line : line;
        if (node.isLocal()) {
            return hostLine;
        }
        String quoted = hostLine.matches("[A-Za-z0-9_@%+:,./ -]+") ? hostLine : ShellCommand.quote(hostLine);
        return value(SSH_CONFIG).map(file -> command("ssh -F %s", file)).orElse("ssh")
                + command(" %s ", node.ssh().orElseThrow())
                + quoted;
    }

    /** Checks whether a playground runs the node, instead of systemd. */
    public boolean isPlayground(NodeEntry node) {
        return node.isLocal() && serviceLookup.apply(node).isPresent();
    }

    /** Returns the agent's offline commands on the node's host. */
    public OfflineAgentRunner offlineAgent(NodeEntry node) {
        String program = node.isLocal() ? AgentBinaryLocator.find(environment).toString() : "raftkv-agent";
        return new OfflineAgentRunner(host(node), program, node.sudo());
    }

    /** Returns a runner for this machine's agent binary, which runs as the current user. */
    public OfflineAgentRunner localOfflineAgent() {
        return new OfflineAgentRunner(
                thisMachine(), AgentBinaryLocator.find(environment).toString(), false);
    }

    private CommandRunner runner(NodeEntry node) {
        if (node.ssh().isPresent()) {
            return new SshCommandRunner(
                    node.id(), node.ssh().get(), value(SSH_CONFIG).map(Path::of), Optional.empty(), connections());
        }
        if (node.isLocal()) {
            return new LocalCommandRunner(node.id());
        }
        return (command, output) -> {
            throw new HostException(
                    HostProblem.HOST_UNREACHABLE,
                    node.id() + ": the context has no SSH host for this node, and " + node.http()
                            + " is not a local address",
                    command("raftkvctl context set --node id=%s,ssh=HOST (runbook page hosts)", node.id()));
        };
    }

    /** Returns a file server outside the cluster without connecting to it. */
    public synchronized SftpHost fileServer(SshLogin login) {
        SshCommandRunner ssh = new SshCommandRunner(
                login.name(),
                login.destination(),
                login.configuration().or(() -> value(SSH_CONFIG).map(Path::of)),
                login.identity(),
                connections());
        return new SftpHost(ssh, login.name());
    }

    private SshConnectionPool connections() {
        if (connections == null) {
            connections = SshConnectionPool.open(value(SSH_PROGRAM).orElse("ssh"), environment);
        }
        return connections;
    }

    private Optional<String> value(String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }

    @Override
    public synchronized void close() {
        if (connections != null) {
            connections.close();
            connections = null;
            hosts.clear();
        }
    }
}
