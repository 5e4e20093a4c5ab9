package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.node.member.TestNodeDescriptions;
import io.raftkv.wal.WalListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs a node's startup on a data directory and a configuration, against fake peers whose responses a test sets. */
public final class StartingNode {
    // A peer's possible responses to whether the starting node is a member of the peer's cluster.
    static final Boolean LISTS_THIS_NODE = true;
    static final Boolean DOES_NOT_LIST_THIS_NODE = false;
    static final Boolean STILL_CATCHING_UP = null;

    final Path data;
    final Map<String, String> settings = new HashMap<>();
    final Map<String, PeerHello> hellos = new HashMap<>();
    final List<PeerHello> sentHellos = new ArrayList<>();
    final List<JoinRequest> joins = new ArrayList<>();
    final Map<String, Optional<InitStatus>> initStatuses = new HashMap<>();
    StartupWaitListener waitListener = StartupWaitListener.NONE;
    private Disk disk = new LocalDisk();
    JoinOutcome joinOutcome = new JoinOutcome.Refused("nobody said that this node may join", Optional.empty(), false);

    public StartingNode(Path data, String id, String... extraSettings) throws IOException {
        this.data = data;
        settings.put("raft.node_id", id);
        settings.put("storage.data_dir", data.toString());
        settings.put("raft.enabled", "true");
        settings.put("server.http_addr", "0.0.0.0:8080"); // These nodes open no HTTP port.
        settings.put("raft.raft_addr", "127.0.0.1:" + FreePorts.next());
        settings.put("raft.advertise_addr", id + ":7000");
        settings.put("raft.election_timeout", "100ms");
        settings.put("wal.segment_size", "64KiB");
        for (String setting : extraSettings) {
            settings.put(setting.split("=")[0], setting.split("=", 2)[1]);
        }
    }

    public StartingNode with(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Uses another disk for the data directory. The directory lock stays on the local disk. */
    StartingNode on(Disk other) {
        disk = other;
        return this;
    }

    public PreparedNode start() throws StartRefusedException, IOException, InterruptedException {
        return NodeStartup.prepare(config(), disk, new FakePeers(), "test", WalListener.NONE, waitListener);
    }

    /** Runs the startup and returns the running node. */
    public NodeIncarnation startInTerm(long term) throws Exception {
        return new NodeIncarnation(start(), term);
    }

    AgentConfig config() {
        try {
            return ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()))
                    .config();
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Sets the response of the follower at {@code url}. */
    void addPeer(String url, String nodeId, String clusterId, Boolean knowsYou) {
        addPeer(url, nodeId, clusterId, knowsYou, "Follower");
    }

    void addPeer(String url, String nodeId, String clusterId, Boolean knowsYou, String state) {
        hellos.put(
                url,
                new PeerHello(
                        TestNodeDescriptions.at(nodeId, nodeId + ":7000", url),
                        clusterId,
                        1,
                        state,
                        1,
                        null,
                        null,
                        knowsYou,
                        false,
                        false,
                        new RecordedPeerState(null, null, false, null),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null));
    }

    /** Makes the peers accept join requests, which they reject by default. */
    void acceptJoins(String clusterId, long epoch) {
        joinOutcome = new JoinOutcome.Accepted(
                new JoinResponse(clusterId, epoch, settings.get("raft.node_id"), "Nonvoter", false));
    }

    /** Returns the files that a startup moved to {@code set-aside/}, by their former paths in the data directory. */
    List<String> setAsideFiles() throws IOException {
        Path directory = data.resolve("set-aside");
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(directory)) {
            return all.map(path -> directory.relativize(path).toString())
                    .filter(name -> name.contains("/"))
                    .map(name -> name.substring(name.indexOf('/') + 1))
                    .toList();
        }
    }

    void removeLog() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".wal")).toList()) {
                Files.delete(file);
            }
        }
    }

    void removeRaft() throws IOException {
        new LocalDisk().deleteTree(data.resolve("raft"));
    }

    /** Copies over existing files like {@code cp -r}, which overwrites them in place and updates their timestamps. */
    static void copyOver(Path from, Path to) throws IOException {
        awaitNextTick();
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path target = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else if (Files.exists(target)) {
                    Files.write(target, Files.readAllBytes(path));
                } else {
                    Files.copy(path, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    /**
     * Waits for the file system's clock to advance. File timestamps have a granularity of a few milliseconds, and a
     * manual copy never has the same timestamp as the last snapshot.
     */
    private static void awaitNextTick() throws IOException {
        Path probe = Files.createTempFile("tick", "");
        FileTime first = Files.getLastModifiedTime(probe);
        while (Files.getLastModifiedTime(probe).equals(first)) {
            Files.write(probe, new byte[1]);
        }
        Files.delete(probe);
    }

    private final class FakePeers implements PeerClient {
        @Override
        public CompletableFuture<Optional<InitStatus>> initStatus(String baseUrl) {
            return initStatuses.containsKey(baseUrl)
                    ? CompletableFuture.completedFuture(initStatuses.get(baseUrl))
                    : CompletableFuture.failedFuture(new IOException("connection refused"));
        }

        @Override
        public synchronized CompletableFuture<PeerHello> hello(String baseUrl, PeerHello request) {
            sentHellos.add(request);
            PeerHello response = hellos.get(baseUrl);
            return response == null
                    ? CompletableFuture.failedFuture(new IOException("nobody at " + baseUrl))
                    : CompletableFuture.completedFuture(response);
        }

        @Override
        public synchronized CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
            joins.add(request);
            return CompletableFuture.completedFuture(joinOutcome);
        }
    }
}
