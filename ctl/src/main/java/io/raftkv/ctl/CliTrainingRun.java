package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.KeyStores;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Runs the common commands in one process, so that {@code class-archive} can record the classes they load. The commands
 * use a stub server on loopback, because an operator's machine has no agent.
 */
final class CliTrainingRun {
    /** The hidden command that {@code class-archive} runs. Its only argument is an empty directory. */
    static final String COMMAND_NAME = "__rehearse";

    private static final String LOOPBACK = "127.0.0.1";
    private static final String MISSING_KEY = "missing";

    private static final List<String> COMMANDS = List.of(
            "kv get key --context rehearsal --timeout 10s",
            "kv get " + MISSING_KEY,
            "kv put key value",
            "kv delete key",
            "kv list",
            "kv list -o yaml",
            "status",
            "status -o json",
            "health",
            "--version",
            "--help",
            ShellCompleter.COMMAND_NAME + " --at 2 -- kv get  key",
            ShellCompleter.COMMAND_NAME + " kv g");

    private static final String CONTEXTS = """
            apiVersion: raftkvctl/v1
            current_context: rehearsal
            contexts:
            - name: rehearsal
              cluster_id: 00000000-0000-0000-0000-000000000000
              endpoints: ["URL"]
              token_file: 'TOKEN'
              nodes:
              - id: node1
                http: URL
                data_dir: /var/lib/raftkv
            - name: other
              endpoints:
              - URL
            """;

    /** The stub's responses by path. Any other path returns an empty object. */
    private static final Map<String, String> RESPONSES = Map.of(
            "/keys",
            """
            {"keys": ["key"], "count": 1}""",
            "/keys/" + MISSING_KEY,
            """
            {"error": "no such key", "code": "KEY_NOT_FOUND"}""",
            "/health",
            """
            {"status": "healthy", "node_id": "node1", "reasons": [], "votes": true, "problems": []}""",
            "/cluster/nodes",
            """
            {"nodes": [{"id": "node1", "address": "127.0.0.1:7000", "suffrage": "Voter", "role": "leader", "status": "up",
              "match_index": 1, "lag": 0, "version": "1.1.0"}], "count": 1}""",
            "/stats",
            """
            {"node": {"id": "node1", "version": "1.1.0", "epoch": 1, "uptime_seconds": 1}, "store": {}, "cache": {"hit_rate": 0.5},
              "wal": {"size_bytes": 1048576}, "raft": {"state": "Leader", "leader": "node1", "term": 1, "voters": 1},
              "snapshot": {}, "disk": {"free_bytes": 100000000000, "total_bytes": 200000000000}}""",
            "/whoami",
            """
            {"name": "rehearsal", "kind": "none", "grants": []}""",
            "/admin/records",
            """
            {"records": {}}""",
            "/metrics",
            "raftkv_keys{node=\"node1\"} 1.0\n");

    private CliTrainingRun() {}

    /** Runs all selected commands and returns the status of the first one that failed, if any. */
    static int run(Path directory, Console console) {
        Path authority = directory.resolve("ca.pem");
        try (ServerSocket agent = new ServerSocket(0, 0, InetAddress.getByName(LOOPBACK));
                ServerSocket secured = listenWithTls(authority)) {
            DaemonThreads.start("rehearsal", () -> accept(agent));
            DaemonThreads.start("rehearsal", () -> accept(secured));
            Path token = Files.writeString(directory.resolve("token"), "rehearsal");
            Path contexts = Files.writeString(
                    Files.createDirectories(directory.resolve(".config/raftkvctl"))
                            .resolve("config.yaml"),
                    CONTEXTS.replace("URL", "http://" + LOOPBACK + ":" + agent.getLocalPort())
                            .replace("TOKEN", token.toString().replace("'", "''")));
            // Remove every variable that could refer to a real cluster or its token.
            Map<String, String> environment = new HashMap<>(System.getenv());
            environment.keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
            environment.put("HOME", directory.toString());
            int failure = RaftkvCtl.run(List.of("kv", "get", "key"), environment, console);
            // Run the rest without the system-wide configuration, so that they cannot access the repositories it lists.
            environment.put("RAFTKVCTL_CONFIG", contexts.toString());
            for (String command : COMMANDS) {
                int status = RaftkvCtl.run(List.of(command.split(" ")), environment, console);
                boolean expectedFailure = command.endsWith(MISSING_KEY) && status == ExitCode.NOT_FOUND.value();
                failure = failure == ExitCode.OK.value() && !expectedFailure ? status : failure;
            }
            String url = "https://" + LOOPBACK + ":" + secured.getLocalPort();
            int status = RaftkvCtl.run(
                    List.of("kv", "list", "--endpoints", url, "--ca", authority.toString()), environment, console);
            return failure == ExitCode.OK.value() ? status : failure;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a port with a new certificate, and writes the certificate of its CA to the file. */
    private static ServerSocket listenWithTls(Path authorityFile) throws IOException {
        Instant now = Instant.now();
        CertificateGenerator generator = new CertificateGenerator(now.minusSeconds(60), now.plus(Duration.ofDays(1)));
        IssuedCertificate authority = generator.authority("rehearsal");
        Files.writeString(authorityFile, PemFiles.text(authority.certificate()));
        IssuedCertificate node = generator.issueNode(authority, "node1", List.of(LOOPBACK));
        CertificateChain chain =
                CertificateChain.of(List.of(node.certificate()), node.key()).orElseThrow();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(KeyStores.keyManagers(chain, node.key()), null, null);
            return context.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getByName(LOOPBACK));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private static void accept(ServerSocket agent) {
        try {
            while (true) {
                Socket client = agent.accept();
                DaemonThreads.start("rehearsal", () -> respond(client));
            }
        } catch (IOException closed) {
            // the training run has finished
        }
    }

    private static void respond(Socket client) {
        try (client) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
            for (String request = in.readLine(); request != null; request = in.readLine()) {
                long length = 0;
                for (String header = in.readLine(); header != null && !header.isEmpty(); header = in.readLine()) {
                    if (header.startsWith("Content-Length: ")) {
                        length = Long.parseLong(header.substring(header.indexOf(' ') + 1));
                    }
                }
                long unused = in.skip(length);
                String path = request.split("[ ?]", -1)[1];
                String body = RESPONSES.getOrDefault(path, "{}");
                String reply = (path.endsWith(MISSING_KEY) ? "HTTP/1.1 404 Not Found" : "HTTP/1.1 200 OK")
                        + "\r\nX-Raftkv-Cluster: 00000000-0000-0000-0000-000000000000/1\r\n"
                        + "ETag: \"1\"\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
                client.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException gone) {
            // the client's command has finished
        }
    }
}
