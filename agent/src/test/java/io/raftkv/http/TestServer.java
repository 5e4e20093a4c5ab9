package io.raftkv.http;

import io.raftkv.auth.Authenticator;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader.LoadedConfig;
import io.raftkv.config.EffectiveSettings.EffectiveSetting;
import io.raftkv.metrics.Metrics;
import io.raftkv.node.expiry.SteppedExpiry;
import io.raftkv.node.watch.Watches;
import io.raftkv.past.Chronicle;
import io.raftkv.past.Readings;
import io.raftkv.pem.PlainConnections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A real server on a free loopback port, over fakes; built by changing what a test cares about. */
final class TestServer implements AutoCloseable {
    final FakeKv kv = new FakeKv();
    final SteppedExpiry sessions = new SteppedExpiry();
    final FakeCluster cluster = new FakeCluster();
    final FakeLeases leases = new FakeLeases();
    final FakeTokens tokens = new FakeTokens();
    final FakeNode node = new FakeNode();
    final Metrics metrics = Metrics.create();
    AgentConfig.Limits limits = new AgentConfig.Limits(1 << 20, 4096, 64, Duration.ofSeconds(10), 0, 256 << 20);
    AgentConfig.Tls tls = new AgentConfig.Tls(
            false, Optional.empty(), Optional.empty(), Optional.empty(), false, PlainConnections.REFUSED);
    AgentConfig.Log log = new AgentConfig.Log("info", "text", Duration.ofMillis(100), false);
    AgentConfig.Audit audit = new AgentConfig.Audit(true, freshDirectory(), 1 << 20, 3);
    Authenticator authenticator = Authenticator.off(List.of());
    boolean anonymousAdmin;
    Optional<String> clusterToken = Optional.empty();
    List<EffectiveSetting> settings = List.of();
    List<String> names = List.of();
    /** And metrics. */
    boolean publicStats = true;

    Duration idleTimeout = Duration.ofSeconds(20);
    /** Empty for a node whose history never begins. */
    Optional<Path> history = Optional.empty();

    int streamsMax = 100;
    /** Empty for no watches. */
    Optional<Watches.Limits> watchLimits = Optional.of(Watches.Limits.of(1 << 20, 256 << 20));

    private PortCertificates certificates;
    private HttpServer server;
    private Chronicle chronicle;

    TestServer start() throws IOException {
        certificates = PortCertificates.watch(config());
        kv.watches = watchLimits.map(chosen -> new Watches(kv, kv.revision, chosen));
        chronicle = new Chronicle(history.orElse(audit.dir()), Optional.empty());
        server = HttpServer.start(
                loaded(),
                new HttpServer.Services(kv, sessions.service, cluster, leases, tokens, node, kv.watches, chronicle),
                authenticator,
                certificates,
                metrics);
        if (history.isPresent()) {
            chronicle.started(Instant.now(), new Readings(node, cluster, metrics), "1.2.0", 1);
        }
        return this;
    }

    TestServer limits(long bodyBytes, int connections, Duration timeout, int rate) {
        limits = new AgentConfig.Limits(bodyBytes, 4096, connections, timeout, rate, 256 << 20);
        return this;
    }

    LoadedConfig loaded() {
        return new LoadedConfig(
                config(), List.of(), List.of(), Optional.of(Path.of("/etc/raftkv/config.yaml")), settings);
    }

    private AgentConfig config() {
        AgentConfig.ListenAddress any = new AgentConfig.ListenAddress("127.0.0.1", 0);
        return new AgentConfig(
                new AgentConfig.Server(any, "http://127.0.0.1:8080", names, idleTimeout),
                new AgentConfig.Storage(Path.of("/nowhere"), 10_000, Duration.ofSeconds(30), 3, 0),
                new AgentConfig.Wal(true, 100, Duration.ofMillis(10), 1 << 20, 64 << 20, true, 100),
                new AgentConfig.Cache(true, 10_000, Duration.ZERO, 64 << 20),
                new AgentConfig.Raft(
                        false,
                        "node1",
                        any,
                        "127.0.0.1:7000",
                        List.of(),
                        false,
                        0,
                        Duration.ofSeconds(1),
                        tls,
                        Optional.empty()),
                new AgentConfig.Auth(
                        authenticator.enabled(),
                        anonymousAdmin,
                        List.of(),
                        Optional.empty(),
                        clusterToken.map(AgentConfig.Secret::new).stream().toList(),
                        publicStats,
                        publicStats),
                tls,
                limits,
                new AgentConfig.Watch(Optional.of(streamsMax), 1 << 20),
                log,
                audit);
    }

    private static Path freshDirectory() {
        try {
            Path directory = Files.createTempDirectory("raftkv-audit-test");
            directory.toFile().deleteOnExit();
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a write has arrived; it then waits, if nobody leads. */
    boolean waitsForALeader() {
        return kv.asked.get() > 0;
    }

    int port() {
        return server.port();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    RawClient client() throws IOException {
        return RawClient.connect(port());
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
            chronicle.stopped("the test is over");
            kv.watches.ifPresent(Watches::close);
            certificates.close();
        }
    }
}
