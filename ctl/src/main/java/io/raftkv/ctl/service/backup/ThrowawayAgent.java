package io.raftkv.ctl.service.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Runs a real, standalone agent on restored data. The agent listens on loopback and exits when this process does. */
public final class ThrowawayAgent implements AutoCloseable {
    /** The minimal environment that the agent needs. Other variables could change its behavior. */
    private static final Set<String> INHERITED_VARIABLES = Set.of("PATH", "JAVA_HOME", "LANG", "LC_ALL", "LC_CTYPE");

    private static final String REFUSAL_PREFIX = "raftkv-agent: refused to start: ";
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TOKEN_TTL = Duration.ofDays(1);
    private static final long POLL_MILLIS = 50;

    private final TemporaryRestoreDirectory directory;
    private final Process process;
    private final Path log;
    private final AgentClient client;

    private ThrowawayAgent(TemporaryRestoreDirectory directory, Process process, Path log, AgentClient client) {
        this.directory = directory;
        this.process = process;
        this.log = log;
        this.client = client;
    }

    public static ThrowawayAgent start(Path agentBinary, TemporaryRestoreDirectory directory) throws IOException {
        return start(agentBinary, directory, directory.data());
    }

    /** @param data a data directory within {@code directory}; its parent receives the agent's configuration and log */
    public static ThrowawayAgent start(Path agentBinary, TemporaryRestoreDirectory directory, Path data)
            throws IOException {
        Path home = data.getParent();
        String address = "127.0.0.1:" + FreePortFinder.choose(1).get(0);
        DrillCredentials access = DrillCredentials.random();
        Path config = home.resolve("config.yaml");
        // Only the current user can access this directory.
        Files.write(config, configuration(data, address, access));
        Path log = home.resolve("agent.log");
        ProcessBuilder builder = new ProcessBuilder(
                        agentBinary.toString(), "--throwaway", "--config", config.toString())
                .directory(home.toFile())
                .redirectOutput(log.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().retainAll(INHERITED_VARIABLES);
        builder.environment().put("TMPDIR", home.toString());
        Process process = builder.start();
        directory.beforeRemoval(process::destroyForcibly);
        String token = access.token(Instant.now().plus(TOKEN_TTL));
        Context context = Context.of("drill", List.of("http://" + address));
        return new ThrowawayAgent(
                directory, process, log, AgentClient.of(context, Optional.of(token), REQUEST_TIMEOUT));
    }

    private static List<String> configuration(Path data, String address, DrillCredentials access)
            throws JsonProcessingException {
        return List.of(
                "# Temporary configuration for a backup drill.",
                "server:",
                "  http_addr: " + quoted(address),
                "storage:",
                "  data_dir: " + quoted(data.toString()),
                "  reserve: 0",
                "wal:",
                "  segment_size: 16MiB",
                "raft:",
                "  enabled: false",
                "  node_id: drill",
                "  election_timeout: 100ms",
                "auth:",
                "  enabled: true",
                "  public_stats: false",
                "  jwt_secret: " + quoted(access.secret()),
                "audit:",
                "  enabled: false",
                "limits:",
                "  memory: 256MiB");
    }

    /**
     * Quotes text as a JSON string, which is valid YAML, and escapes anything that the agent would expand as a
     * variable.
     */
    private static String quoted(String text) throws JsonProcessingException {
        return Json.mapper().writeValueAsString(text.replace("${", "$${"));
    }

    /**
     * Waits until the agent is ready.
     *
     * @param timeout the maximum time to wait
     * @throws UnrestorableException if the agent rejects the data
     * @throws CtlException if the agent exits for another reason or the wait times out
     */
    public void awaitReady(Duration timeout) throws IOException, UnrestorableException {
        Deadline deadline = Deadline.in(timeout);
        while (!client.isReady()) {
            directory.requireUninterrupted();
            if (!process.isAlive()) {
                throw exitFailure();
            }
            if (deadline.isExpired()) {
                throw CtlException.timeout(
                        "the restored agent is not ready after " + timeout.toSeconds() + "s; its log ends with: "
                                + lastLine(),
                        "to wait longer: --timeout 1h");
            }
            pause();
        }
    }

    private CtlException exitFailure() throws IOException, UnrestorableException {
        for (String line : Files.readAllLines(log)) {
            if (line.startsWith(REFUSAL_PREFIX)) {
                throw new UnrestorableException(
                        "an agent refuses to start on the restored data: " + line.substring(REFUSAL_PREFIX.length()));
            }
        }
        return CtlException.failure(
                "the restored agent exited with code " + process.exitValue() + " before it was ready: " + lastLine(),
                "this does not mean that the backup is bad; run the drill again");
    }

    private String lastLine() throws IOException {
        List<String> lines = Files.readAllLines(log);
        return lines.isEmpty() ? "nothing" : lines.get(lines.size() - 1);
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for the restored agent");
        }
    }

    public AgentClient client() {
        return client;
    }

    /** Kills the agent. No clean shutdown is needed, because its data is discarded. */
    @Override
    public void close() {
        client.close();
        process.destroyForcibly();
        process.onExit().join();
    }

    /**
     * A random secret for one throwaway agent, used to sign JWTs (RFC 7519, HS256). Authentication is required because
     * the agent holds a full copy of the data and every local user can reach its port.
     */
    static final class DrillCredentials {
        private static final int SECRET_BYTES = 48;
        private static final String ALGORITHM = "HmacSHA256";
        private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

        private final String secret;

        private DrillCredentials(String secret) {
            this.secret = secret;
        }

        static DrillCredentials random() {
            byte[] bytes = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(bytes);
            return new DrillCredentials(BASE64.encodeToString(bytes));
        }

        /** Returns the agent's {@code auth.jwt_secret}. */
        String secret() {
            return secret;
        }

        /** Returns a read-only JWT. */
        String token(Instant expiry) {
            String content = encoded("{\"alg\":\"HS256\",\"typ\":\"JWT\"}") + "."
                    + encoded("{\"sub\":\"backup drill\",\"role\":\"read\",\"exp\":" + expiry.getEpochSecond() + "}");
            return content + "." + BASE64.encodeToString(signature(content));
        }

        private static String encoded(String json) {
            return BASE64.encodeToString(json.getBytes(StandardCharsets.UTF_8));
        }

        private byte[] signature(String content) {
            try {
                Mac mac = Mac.getInstance(ALGORITHM);
                mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
                return mac.doFinal(content.getBytes(StandardCharsets.US_ASCII));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
            }
        }
    }
}
