package io.raftkv.ctl.service.config;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Points a node's {@code raft.join_addr} at the current members before the node starts with an empty data directory.
 * The setting dates from the node's installation, so all of its hosts may have been replaced since. A member finds its
 * peers in its own data, so a rollback does not need to revert the edit.
 */
public record JoinAddressEditor(HostConnector hosts, NodeEntry node) {
    private static final String KEY = "raft.join_addr";
    private static final String VARIABLE = "RAFTKV_RAFT__JOIN_ADDR";

    /**
     * Checks, without changing anything, that the node will find the cluster after {@link #pointAt}.
     *
     * @param members the URLs of the members that will be running when the node starts
     * @throws CtlException if the setting cannot be edited and is known to list none of the members
     */
    public void requireCanJoin(NodeStartupConfig startup, List<String> members, List<NodeEntry> inventory) {
        List<String> others = others(members);
        List<String> configured = startup.joiner().asks();
        Optional<String> obstacle = obstacle(startup);
        if (obstacle.isEmpty()) {
            file().settings().problems().stream().findFirst().ifPresent(problem -> {
                throw CtlException.refused(
                        node.id() + " would not start with its configuration: " + problem,
                        "correct " + file().path() + " on its host, then run this command again");
            });
            edited(others); // fails if the file's structure prevents the edit
        } else if (configured != null
                && !others.isEmpty()
                && configured.stream().noneMatch(url -> others.contains(url) || mayBeAlias(url, inventory))) {
            throw CtlException.refused(
                    node.id() + " would be unable to rejoin the cluster: its " + KEY
                            + " lists no working member, and cannot be updated because " + obstacle.get(),
                    "on " + node.id() + ", set " + KEY + ": [\"" + String.join("\", \"", others) + "\"]"
                            + (startup.next().override(KEY).isPresent() ? " and restart the service" : "")
                            + ", then run this command again");
        }
    }

    /** An address outside the inventory that accepts the node's connections may be a load balancer or a member's alias. */
    private boolean mayBeAlias(String url, List<NodeEntry> inventory) {
        if (inventory.stream().map(NodeStartupConfig::url).anyMatch(url::equals)) {
            return false;
        }
        Endpoint endpoint = Endpoint.parse(url);
        return hosts.host(node)
                .run(HostCommand.of(
                        "timeout",
                        "3",
                        "bash",
                        "-c",
                        "exec 3<>\"/dev/tcp/$0/$1\"",
                        endpoint.host().replaceAll("[\\[\\]]", ""),
                        Integer.toString(endpoint.port())))
                .isSuccess();
    }

    private Optional<String> obstacle(NodeStartupConfig startup) {
        if (!startup.file().equals(file().path())) {
            return Optional.of("the agent reads " + startup.file() + " instead of " + file().path());
        }
        if (!isWritable()) {
            return Optional.of(file().path() + " is not writable");
        }
        return startup.next()
                .override(KEY)
                .filter(source ->
                        source.equals("flag") || environment().value(VARIABLE).isEmpty())
                .map(source -> "the service's definition overrides it");
    }

    /**
     * Updates the setting, unless it already lists exactly these members or the configuration is not writable. A running
     * agent keeps its old value.
     *
     * @param members the members' URLs, in the order in which the node should try them; may include the node's own URL
     * @return whether the setting changed
     */
    public boolean pointAt(List<String> members) {
        List<String> others = others(members);
        if (others.isEmpty() || !isWritable()) {
            return false;
        }
        Optional<String> variable = environment().value(VARIABLE);
        String current = variable.or(() -> file().settings().value(KEY)).orElse("");
        if (Set.copyOf(others(List.of(current))).equals(Set.copyOf(others))) {
            return false;
        }
        if (variable.isPresent()) {
            environment().set(VARIABLE, String.join(",", others));
        } else {
            file().resolveLinks().write(edited(others), file().permissions());
        }
        return true;
    }

    private String edited(List<String> urls) {
        return ConfigEdit.apply(
                node.id() + ": " + file().path(), file().text(), List.of(new ConfigEdit(KEY, String.join(",", urls))));
    }

    private List<String> others(List<String> members) {
        return NodeStartupConfig.urls(String.join(",", members)).stream()
                .filter(url -> !url.equals(NodeStartupConfig.url(node)))
                .distinct()
                .toList();
    }

    private boolean isWritable() {
        Host host = hosts.host(node);
        return host.run(host.privileged("test", "-w", file().path())).isSuccess();
    }

    private RemoteFile file() {
        return new RemoteFile(
                hosts.host(node),
                hosts.service(node).configDirectory().resolve("config.yaml").toString());
    }

    private ServiceEnvFile environment() {
        return new ServiceEnvFile(hosts, node);
    }
}
