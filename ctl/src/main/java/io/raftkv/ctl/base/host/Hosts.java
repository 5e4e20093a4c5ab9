package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.context.NodeEntry;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The way to every host of an inventory. Connections are shared, and end with this object. Safe for many threads. */
public final class Hosts implements AutoCloseable {
    /** For jump hosts and keys that are not the user's: a file of ssh_config(5). */
    public static final String SSH_CONFIG = "RAFTKVCTL_SSH_CONFIG";
    /** Another program that takes the arguments of {@code ssh}. */
    public static final String SSH_PROGRAM = "RAFTKVCTL_SSH";

    private final Map<String, String> environment;
    private final Function<NodeEntry, Optional<HostService>> serviceLookup;
    private final Map<String, Host> hosts = new HashMap<>();
    private SshConnections connections;

    /** @param serviceLookup finds the service of a node that systemd does not look after */
    public Hosts(Map<String, String> environment, Function<NodeEntry, Optional<HostService>> serviceLookup) {
        this.environment = Map.copyOf(environment);
        this.serviceLookup = serviceLookup;
    }

    /** Connects to nothing yet. */
    public synchronized Host host(NodeEntry node) {
        return hosts.computeIfAbsent(node.id(), id -> new Host(id, runner(node), node.sudo()));
    }

    /** Where this program runs; it need not be a node. */
    public Host thisMachine() {
        return Host.local(Host.THIS_MACHINE);
    }

    /** Connects to nothing yet. */
    public HostService service(NodeEntry node) {
        Optional<HostService> other = node.isLocal() ? serviceLookup.apply(node) : Optional.empty();
        return other.orElseGet(() -> new SystemdService(host(node), node.serviceName()));
    }

    /**
     * What a person types on this machine to run a line of a shell on that of a node, with root's rights where this
     * program would take them.
     */
    public String manualCommand(NodeEntry node, String line) {
        String hostLine = node.sudo() ? "sudo " + line : line;
        if (node.isLocal()) {
            return hostLine;
        }
        String quoted = hostLine.matches("[A-Za-z0-9_@%+:,./ -]+") ? hostLine : PosixQuoting.argument(hostLine);
        return "ssh " + value(SSH_CONFIG).map(file -> "-F " + file + " ").orElse("")
                + node.ssh().orElseThrow() + " " + quoted;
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
                    "raftkvctl context add NAME --replace, with ssh=HOST for each node (runbook page hosts)");
        };
    }

    /** A machine that is no node, but keeps files. Connects to nothing yet. */
    public synchronized SftpHost fileServer(SshLogin login) {
        SshCommandRunner ssh = new SshCommandRunner(
                login.name(),
                login.destination(),
                login.configuration().or(() -> value(SSH_CONFIG).map(Path::of)),
                login.identity(),
                connections());
        return new SftpHost(ssh, login.name());
    }

    private SshConnections connections() {
        if (connections == null) {
            connections = SshConnections.open(value(SSH_PROGRAM).orElse("ssh"), environment);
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
