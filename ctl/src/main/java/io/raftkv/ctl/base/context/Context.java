package io.raftkv.ctl.base.context;

import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A named set of endpoints and credentials for one cluster.
 *
 * @param isProtected whether changes must be confirmed by typing the context's name
 * @param clusterId if set, agents of any other cluster are rejected
 * @param endpoints the base URLs in the order to try them; never empty
 * @param tokenFile the file that contains the bearer token
 * @param nodes the inventory, which may be empty or incomplete
 * @param prometheus the server that monitors this cluster
 */
public record Context(
        String name,
        boolean isProtected,
        Optional<String> clusterId,
        List<String> endpoints,
        Optional<Path> tokenFile,
        ClientTlsFiles tls,
        List<NodeEntry> nodes,
        Optional<PrometheusEndpoint> prometheus) {
    /** The name of the unstored context that consists only of the specified endpoints. */
    public static final String AD_HOC_NAME = "endpoints";

    /** The default context, which points to an agent on this machine. */
    public static final Context LOCAL = of("local", List.of("http://localhost:8080"));

    public Context {
        Check.argument(name.matches("[A-Za-z0-9][A-Za-z0-9._-]*"), "'%s' is not a valid name for a context", name);
        endpoints = List.copyOf(endpoints);
        nodes = List.copyOf(nodes);
        Check.argument(!endpoints.isEmpty(), "context %s has no endpoints", name);
        Check.argument(
                prometheus.filter(PrometheusEndpoint::hasPassword).isEmpty(),
                "context %s has a password in its Prometheus URL; put USER:PASSWORD into a login file",
                name);
        clusterId = clusterId.map(Context::clusterId);
        Set<String> ids = new HashSet<>();
        nodes.forEach(node -> Check.argument(ids.add(node.id()), "context %s has two nodes '%s'", name, node.id()));
    }

    /** Normalizes a cluster ID to the lowercase form that agents use. Other text keeps its case. */
    public static String clusterId(String text) {
        String id = text.strip();
        return id.matches("[0-9A-Fa-f-]{36}") ? id.toLowerCase(Locale.ROOT) : id;
    }

    /** Parses a comma-separated list of addresses. */
    public static List<String> parseEndpoints(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .toList();
    }

    public static Context of(String name, List<String> endpoints) {
        return new Context(
                name,
                false,
                Optional.empty(),
                endpoints,
                Optional.empty(),
                ClientTlsFiles.NONE,
                List.of(),
                Optional.empty());
    }

    /** Returns the name for messages, which is the address if the context is not stored. */
    public String displayName() {
        return name.equals(AD_HOC_NAME) ? String.join(",", endpoints) : name;
    }

    public Context withEndpoints(List<String> urls) {
        return new Context(name, isProtected, clusterId, urls, tokenFile, tls, nodes, prometheus);
    }

    public Context withClusterId(Optional<String> id) {
        return new Context(name, isProtected, id, endpoints, tokenFile, tls, nodes, prometheus);
    }

    public Context withTls(ClientTlsFiles files) {
        return new Context(name, isProtected, clusterId, endpoints, tokenFile, files, nodes, prometheus);
    }

    public Context withTokenFile(Path file) {
        return new Context(name, isProtected, clusterId, endpoints, Optional.of(file), tls, nodes, prometheus);
    }

    public Context withNodes(List<NodeEntry> entries) {
        return new Context(name, isProtected, clusterId, endpoints, tokenFile, tls, entries, prometheus);
    }

    public Optional<NodeEntry> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Returns whether the inventory leads to any node's host. A context for containers does not. */
    public boolean hasHostAccess() {
        return nodes.stream().anyMatch(node -> node.ssh().isPresent() || node.isLocal());
    }
}
