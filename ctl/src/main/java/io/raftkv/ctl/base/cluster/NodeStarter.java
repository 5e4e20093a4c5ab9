package io.raftkv.ctl.base.cluster;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.datadir.FileView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Starts nodes. No other class does, so that no procedure can put an empty store on a member's address. */
public final class NodeStarter {
    private NodeStarter() {}

    /**
     * Starts a node of an existing cluster. A node without data may start only if it is configured to join.
     *
     * @throws ReinstalledMemberException if the node would serve an empty store
     */
    public static void start(ManagedNode node, Duration timeout) {
        requireNoEmptyStore(node);
        node.service().start(timeout);
    }

    /** Starts a node that may bootstrap, because the caller is creating a cluster or an epoch, or has checked the node. */
    public static void startPrepared(ManagedNode node, Duration timeout) {
        node.service().start(timeout);
    }

    /** Starts a node that an operation has prepared to join, unless its host has been reinstalled since. */
    public static void join(ManagedNode node, Duration timeout) {
        requireConfigured(node);
        node.service().start(timeout);
    }

    /** Checks what {@link #join} requires, and changes nothing. */
    public static void requireConfigured(ManagedNode node) {
        if (!hasData(node, node.dataDirectory())) {
            node.files().requireMounted(node.dataDirectory());
        }
        if (node.service().isFreshInstallation()) {
            throw new ReinstalledMemberException(node.id());
        }
    }

    /** Checks what {@link #start} requires, and changes nothing. */
    public static void requireNoEmptyStore(ManagedNode node) {
        requireConfigured(node);
        Optional<ConfigResponse> settings = hasData(node, node.dataDirectory()) ? Optional.empty() : settings(node);
        if (settings.filter(NodeStarter::bootstraps)
                .flatMap(config -> config.value("storage.data_dir"))
                .filter(directory -> !hasData(node, Path.of(directory)))
                .isPresent()) {
            throw new ReinstalledMemberException(
                    node.id(),
                    "it has no data, and its configuration would bootstrap an empty store on the member's address");
        }
    }

    /** Returns the settings of the node's next start, or empty if its agent does not report them. */
    public static Optional<ConfigResponse> settings(ManagedNode node) {
        return node.software()
                .settings(
                        node.service().configDirectory().resolve("config.yaml").toString());
    }

    /** With initial members, an empty node waits for {@code cluster init} even if {@code raft.bootstrap} is set. */
    private static boolean bootstraps(ConfigResponse config) {
        return config.value("raft.enabled").equals(Optional.of("false"))
                || (config.value("raft.bootstrap").equals(Optional.of("true"))
                        && config.value("raft.initial_members").orElse("").isEmpty());
    }

    /** Snapshots count, because an operator may have restored them manually. */
    private static boolean hasData(ManagedNode node, Path directory) {
        FileView files = node.files().view();
        return UncheckedIo.get(
                () -> files.exists(directory.resolve("raft")) || files.exists(directory.resolve("snapshots")));
    }
}
