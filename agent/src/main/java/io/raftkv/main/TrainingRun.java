package io.raftkv.main;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.LoadedConfig;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.KeyStores;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Runs a typical workload in one process on disposable data, so that the JVM can record the classes it loads and the
 * code it compiles ({@code class-archive}). The process's own agent runs first, as an unsecured single node. Three more
 * agents then form a cluster, which uses TLS and its own secret because any local user can reach loopback.
 *
 * @param directory holds the cluster's files; created by this class and deleted by the caller
 */
record TrainingRun(Path directory, BuildInfo build, Consumer<Throwable> onFatalError) {
    private static final String LOOPBACK = LoopbackClient.ADDRESS;
    private static final int MEMBERS = 3;
    private static final int CLIENTS = 32;
    private static final int KEYS = 20_000;
    private static final String VALUE = "v".repeat(200);
    /** Generous, because a training run gets only idle CPU time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final List<String> GET_PATHS = List.of(
            "/ready",
            "/health",
            "/version",
            "/stats",
            "/metrics",
            "/cluster/nodes",
            "/cluster/leader",
            "/keys?prefix=key1&limit=10",
            "/admin/hash",
            "/admin/wal",
            "/admin/config");

    /** @throws IOException if a request to an agent fails */
    void run(Agent singleNode, AgentTrainingScope agentTrainingScope)
            throws IOException, InterruptedException, InvalidConfigException, StartRefusedException {
        Target unsecured = new Target(singleNode, SocketFactory.getDefault(), "");
        sendEachRequestType(unsecured);
        generateLoad(unsecured, agentTrainingScope.requests);
        if (agentTrainingScope != AgentTrainingScope.NODE) {
            singleNode.stop("the warm-up run is in progress", Duration.ZERO);
            runCluster(agentTrainingScope.requests / 4 + 1);
        }
    }

    private void runCluster(int requests)
            throws IOException, InterruptedException, InvalidConfigException, StartRefusedException {
        SocketFactory tls = trusting(writeCredentials());
        String secret = UUID.randomUUID().toString();
        List<Agent> members = new ArrayList<>();
        String token = "";
        for (int number = 1; number <= MEMBERS; number++) {
            LoadedConfig config =
                    memberConfig("node" + number, secret, members.stream().findFirst());
            token = Agent.jwts(config.config()).sign("rehearsal", Role.ADMIN, Duration.ofDays(1));
            HistoryRecorder historyRecorder =
                    new HistoryRecorder(config.config().storage().dataDir(), Optional.empty());
            members.add(Agent.start(config, false, build, historyRecorder, onFatalError));
            sendUntilSuccess(new Target(members.get(number - 1), tls, token), "GET /ready", "");
        }
        Target administrator = new Target(members.get(0), tls, token);
        Target application = new Target(members.get(0), tls, createStoredToken(administrator));
        sendEachRequestType(new Target(members.get(1), tls, token));
        sendUntilSuccess(application, "PUT /keys/key", VALUE);
        generateLoad(application, requests);
        sendUntilSuccess(administrator, "POST /cluster/transfer", "{\"node_id\":\"node2\"}");
        generateLoad(application, requests / 2 + 1); // this node is now a follower and forwards requests
    }

    /** Returns the secret of a new token that may write the workload's keys. */
    private static String createStoredToken(Target administrator) throws IOException {
        String secret = TokenSecretFormat.random();
        CreateTokenRequest request = new CreateTokenRequest(
                "training", TokenSecretFormat.hash(secret), List.of(new Grant(Role.WRITE, "key")), null);
        sendUntilSuccess(administrator, "POST /admin/tokens", Json.mapper().writeValueAsString(request));
        return secret;
    }

    /** Sends one request of each type that applications and monitors use. */
    private static void sendEachRequestType(Target target) throws IOException {
        sendUntilSuccess(target, "PUT /keys/key", VALUE);
        sendUntilSuccess(target, "GET /keys/key?wait=1s", "");
        sendUntilSuccess(target, "POST /batch", "{\"operations\":[{\"op\":\"delete\",\"key\":\"key\"}]}");
        String session = Json.mapper()
                .readTree(sendUntilSuccess(target, "POST /sessions?ttl=10m", ""))
                .path("session")
                .asText();
        sendUntilSuccess(target, "PUT /sessions?session=" + session, "");
        sendUntilSuccess(target, "DELETE /sessions?session=" + session, "");
        sendUntilSuccess(target, "POST /admin/snapshot", "");
        for (String path : GET_PATHS) {
            sendUntilSuccess(target, "GET " + path, "");
        }
    }

    /**
     * Retries a request until it succeeds.
     *
     * @return the response body
     */
    private static String sendUntilSuccess(Target target, String request, String body) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try (LoopbackClient client = target.connect()) {
                LoopbackResponse response = client.send(request, body);
                if (response.isSuccess()) {
                    return response.body();
                }
                // A new token is invalid until this node has applied it.
                boolean temporary =
                        response.status() / 100 != 4 || response.status() == 401 || response.status() == 409;
                if (!temporary || System.nanoTime() - deadline > 0) {
                    throw new IOException(request + " returned " + response.status() + " " + response.body());
                }
            }
            Uninterruptibles.sleepUninterruptibly(RETRY_DELAY);
        }
    }

    private static void generateLoad(Target target, int requests) throws IOException, InterruptedException {
        Callable<Void> client = () -> {
            try (LoopbackClient connection = target.connect()) {
                for (int sent = 0; sent * CLIENTS < requests; sent++) {
                    String key = " /keys/key" + ThreadLocalRandom.current().nextInt(KEYS);
                    switch (sent % 16) {
                        case 1, 5, 9, 13 -> connection.send("GET" + key, "");
                        case 2 -> connection.send("DELETE" + key, "");
                        default -> connection.send("PUT" + key, VALUE);
                    }
                }
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS, DaemonThreads.factory("raftkv-rehearsal"));
        try {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("a client failed: " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the CA's certificate. */
    private X509Certificate writeCredentials() throws IOException {
        Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Instant now = Instant.now();
        CertificateGenerator maker =
                new CertificateGenerator(now.minus(Duration.ofHours(1)), now.plus(Duration.ofDays(90)));
        IssuedCertificate authority = maker.authority("rehearsal");
        Files.writeString(directory.resolve("ca.pem"), PemFiles.text(authority.certificate()));
        Files.writeString(
                directory.resolve("node.pem"),
                maker.issueNode(authority, "node", List.of(LOOPBACK)).pem());
        return authority.certificate();
    }

    private static SocketFactory trusting(X509Certificate authority) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {KeyStores.trustManager(List.of(authority))}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Builds a member's configuration. The environment and configuration file are ignored, because they describe this
     * host's real node.
     */
    private LoadedConfig memberConfig(String id, String secret, Optional<Agent> bootstrapNode)
            throws IOException, InvalidConfigException {
        Map<String, String> settings = new HashMap<>();
        settings.put("server.http_addr", freeAddress());
        settings.put("storage.data_dir", directory.resolve(id).toString());
        settings.put("storage.reserve", "0");
        settings.put("wal.segment_size", "4MiB");
        settings.put("limits.memory", "256MiB");
        settings.put("raft.enabled", "true");
        settings.put("raft.node_id", id);
        settings.put("raft.raft_addr", freeAddress());
        settings.put("raft.election_timeout", "500ms");
        bootstrapNode.ifPresentOrElse(
                agent -> settings.put("raft.join_addr", "https://" + LOOPBACK + ":" + agent.port()),
                () -> settings.put("raft.bootstrap", "true"));
        settings.put("auth.enabled", "true");

        for (String port : List.of("tls.", "raft.tls.")) {
            settings.put(port + "enabled", "true");
            settings.put(port + "ca", directory.resolve("ca.pem").toString());
            settings.put(port + "certificate", directory.resolve("node.pem").toString());
            settings.put(port + "key", directory.resolve("node.pem").toString());
        }
        return ConfigLoader.load(new ConfigSources(settings, Map.of("RAFTKV_JWT_SECRET", secret), Optional.empty()));
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
            return LOOPBACK + ":" + socket.getLocalPort();
        }
    }

    /** An agent and the credentials with which a client connects to it. */
    private record Target(Agent agent, SocketFactory sockets, String token) {
        LoopbackClient connect() throws IOException {
            return new LoopbackClient(sockets, agent.port(), token);
        }
    }
}
