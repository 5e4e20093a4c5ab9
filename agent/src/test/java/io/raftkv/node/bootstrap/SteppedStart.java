package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.WalConfig;
import io.raftkv.disk.Disk;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Runs a node's real startup without ports or file locks. The caller supplies the clock and the random IDs. */
public final class SteppedStart {
    private static final Map<Map<String, String>, AgentConfig> LOADED = new ConcurrentHashMap<>();
    /** Segments are small, so that a few dozen writes span several of them. */
    private static final long SEGMENT_BYTES = 8192;

    private SteppedStart() {}

    /** Supplies the nondeterministic inputs of a startup. */
    public interface World {
        Instant now();

        UUID newId();

        /** Returns the ID of the node that sends Raft requests to this node's address, if any. */
        Optional<String> caller(AgentConfig config);
    }

    /** Returns a validated configuration whose segment size is below the configurable minimum. */
    public static AgentConfig config(Map<String, String> settings) {
        return LOADED.computeIfAbsent(Map.copyOf(settings), SteppedStart::load);
    }

    private static AgentConfig load(Map<String, String> settings) {
        try {
            AgentConfig loaded = ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()))
                    .config();
            WalConfig wal = loaded.wal();
            return new AgentConfig(
                    loaded.server(),
                    loaded.storage(),
                    new WalConfig(
                            wal.batchEnabled(),
                            wal.batchSize(),
                            wal.batchWaitTime(),
                            wal.batchBytes(),
                            SEGMENT_BYTES,
                            wal.compactionEnabled(),
                            wal.compactionMargin(),
                            wal.backupMaxBytes(),
                            wal.backupMaxAge()),
                    loaded.cache(),
                    loaded.raft(),
                    loaded.auth(),
                    loaded.tls(),
                    loaded.limits(),
                    loaded.watch(),
                    loaded.log(),
                    loaded.audit(),
                    Optional.empty(),
                    loaded.loopback());
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Runs {@link NodeStartup#prepare} in the simulated environment. */
    public static PreparedNode prepare(AgentConfig config, Disk disk, PeerClient peers, World world)
            throws StartRefusedException, IOException, InterruptedException {
        return NodeStartup.prepare(new StartupContext(
                config, new Environment(world), disk, peers, "simulated", WalListener.NONE, StartupWaitListener.NONE));
    }

    private record Environment(World world) implements StartEnvironment {
        @Override
        public DirectoryLock lock(Path dataDirectory) {
            return DirectoryLock.noOp();
        }

        @Override
        public BootstrapCheckResult checkBeforeBootstrap(
                AgentConfig config, PeerClient peers, String version, DataDirectoryScan scan) {
            List<PeerHello> responses = new ArrayList<>();
            PeerHello request = BootstrapCheck.hello(config, version, scan);
            for (String url : BootstrapCheck.targets(config, scan)) {
                peers.hello(url, request).handle((response, failure) -> response != null && responses.add(response));
            }
            return BootstrapCheck.evaluate(config, responses, world.caller(config));
        }

        @Override
        public Instant now() {
            return world.now();
        }

        @Override
        public UUID newId() {
            return world.newId();
        }

        @Override
        public RecoveredWal openLog(Disk disk, Path directory, WalOptions options, WalListener listener)
                throws IOException {
            return WalRecovery.open(disk, directory, options, listener, Runnable::run);
        }
    }
}
