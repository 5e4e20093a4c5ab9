package io.raftkv.ctl.service.config;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeStartupConfig.NextStartSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The configuration that a node will use at its next start, as far as it can be determined remotely.
 *
 * @param file the configuration file, which contains most of the settings
 */
public record NodeStartupConfig(NodeEntry node, String file, NextStartSettings next) {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final String PACKAGED_FILE = "/etc/raftkv/config.yaml";
    private static final String JOIN_PATH = "/cluster/join";

    public static NodeStartupConfig of(ConnectedCluster cluster, NodeEntry node) {
        AgentClient client = cluster.client();
        Optional<ConfigResponse> running = BestEffort.get(
                () -> client.at(node.http()).withTimeout(RESPONSE_TIMEOUT).config());
        String file = running.map(ConfigResponse::file).orElseGet(() -> defaultFile(cluster.hosts(), node));
        NextStartSettings next =
                new NextStartSettings(running, file == null ? Optional.empty() : hostConfig(cluster, node, file));
        return new NodeStartupConfig(node, file == null ? "its configuration" : file, next);
    }

    private static String defaultFile(HostConnector hosts, NodeEntry node) {
        return hosts.isPlayground(node)
                ? node.dataDirectory().resolveSibling("config.yaml").toString()
                : PACKAGED_FILE;
    }

    /**
     * Reads the configuration file on the node's host.
     *
     * @return empty if it is unreadable; the node then reports missing settings itself
     */
    private static Optional<ConfigFile> hostConfig(ConnectedCluster cluster, NodeEntry node, String file) {
        try {
            return Optional.of(new RemoteFile(cluster.hosts().host(node), file).settings());
        } catch (CtlException notReadable) {
            cluster.output()
                    .warn("the configuration of " + node.id() + " was not checked: " + notReadable.getMessage());
            return Optional.empty();
        }
    }

    /**
     * @param repairs whether the caller repairs the node, and therefore continues if the agent cannot run the validation
     * @throws CtlException if the installed agent rejects the configuration, or a file that the configuration names
     */
    public void requireValid(ConnectedCluster cluster, boolean repairs) {
        problems(cluster, repairs).stream().findFirst().ifPresent(problem -> {
            throw CtlException.refused(
                    node.id() + " would not start with its configuration: " + problem,
                    "correct " + file + ", or the file that it names, on the node's host\nthen: raftkvctl doctor");
        });
    }

    private List<String> problems(ConnectedCluster cluster, boolean repairs) {
        try {
            boolean readable = new RemoteFile(cluster.hosts().host(node), file)
                    .bytesIfExists()
                    .isPresent();
            AgentInstaller software = cluster.node(node).software();
            return readable && software.installed().isPresent() ? software.validate(file) : List.of();
        } catch (HostException e) {
            if (e.isUnreachable()) {
                throw e;
            }
            if (repairs) {
                return List.of();
            }
            throw new CtlException(
                    ExitCode.REFUSED,
                    node.id() + " might not start again, because its configuration cannot be validated: "
                            + e.getMessage(),
                    e.remedy().orElse("raftkvctl doctor")
                            + command(
                                    "\nor, without the validation: raftkvctl node stop %1$s && raftkvctl node start %1$s",
                                    node.id()),
                    e);
        }
    }

    public Optional<Boolean> isTrue(String key) {
        return next.value(key).map(Boolean::valueOf);
    }

    /** Returns the node's join settings. */
    public NodeJoinSettings joiner() {
        List<String> joinUrls = next.value("raft.join_addr")
                .map(urls -> urls + "," + next.value("raft.initial_members").orElse(""))
                .map(NodeStartupConfig::urls)
                .orElse(null);
        return new NodeJoinSettings(node.id(), url(node), joinUrls, file);
    }

    /** Returns the node's URL in the normalized form that {@link NodeJoinSettings} uses. */
    public static String url(NodeEntry node) {
        return Endpoint.parse(node.http()).toString();
    }

    /** Parses a list of join addresses, each in one of the three forms that the configuration accepts. */
    static List<String> urls(String value) {
        return Stream.of(value.split("[\\s,]+"))
                .filter(url -> !url.isBlank())
                .map(NodeStartupConfig::baseUrl)
                .toList();
    }

    private static String baseUrl(String text) {
        String base = text.endsWith(JOIN_PATH) ? text.substring(0, text.length() - JOIN_PATH.length()) : text;
        try {
            return Endpoint.parse(base).toString();
        } catch (CtlException noEndpoint) {
            return text;
        }
    }

    /**
     * A node's effective settings at its next start: the current configuration file, overridden by the environment and
     * command-line flags, which a restart preserves.
     */
    public static final class NextStartSettings {
        private static final Set<String> OVERRIDING_SOURCES = Set.of("environment", "flag");

        private final Map<String, Optional<String>> values = new HashMap<>();
        private final Map<String, String> sources = new HashMap<>();

        /**
         * Merges the settings.
         *
         * @param running the active configuration; empty if the node is down
         * @param hostConfig the file; empty if it is unreadable, in which case the active configuration applies, as it does to values
         *     with variables
         */
        public NextStartSettings(Optional<ConfigResponse> running, Optional<ConfigFile> hostConfig) {
            running.ifPresent(config -> config.settings().stream()
                    .filter(setting -> OVERRIDING_SOURCES.contains(setting.source())
                            || hostConfig.stream()
                                    .allMatch(file -> file.notKnown().contains(setting.key())))
                    .forEach(setting -> values.put(setting.key(), Optional.ofNullable(setting.value()))));
            running.ifPresent(
                    config -> config.settings().forEach(setting -> sources.put(setting.key(), setting.source())));
            hostConfig.ifPresent(file -> file.settings().stream()
                    .filter(setting -> !file.notKnown().contains(setting.key()))
                    .forEach(setting -> values.putIfAbsent(setting.key(), setting.value())));
        }

        /** Returns {@code environment} or {@code flag} if that source is known to override the file. */
        Optional<String> override(String key) {
            return Optional.ofNullable(sources.get(key)).filter(OVERRIDING_SOURCES::contains);
        }

        /** Returns a setting's value, or empty if it is unknown. A key without a value yields an empty string. */
        public Optional<String> value(String key) {
            return Optional.ofNullable(values.get(key)).map(value -> value.orElse(""));
        }
    }
}
