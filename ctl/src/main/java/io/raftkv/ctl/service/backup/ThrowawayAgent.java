package io.raftkv.ctl.service.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.FreePorts;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A real agent on a restored copy: alone, on loopback, and dead as soon as this process is. */
public final class ThrowawayAgent implements AutoCloseable {
    /** What a program needs to run at all. Everything else could change how the agent behaves. */
    private static final Set<String> ENVIRONMENT = Set.of("PATH", "JAVA_HOME", "LANG", "LC_ALL", "LC_CTYPE");

    private static final String REFUSED = "raftkv-agent: refused to start: ";
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final Duration TOKEN_VALID = Duration.ofDays(1);
    private static final long POLL_MILLIS = 50;

    private final TemporaryRestoreDirectory place;
    private final Process process;
    private final Path log;
    private final AgentClient client;

    private ThrowawayAgent(TemporaryRestoreDirectory place, Process process, Path log, AgentClient client) {
        this.place = place;
        this.process = process;
        this.log = log;
        this.client = client;
    }

    public static ThrowawayAgent start(Path program, TemporaryRestoreDirectory place) throws IOException {
        String address = "127.0.0.1:" + FreePorts.choose(1).get(0);
        DrillCredentials access = DrillCredentials.random();
        Path config = place.path().resolve("config.yaml");
        Files.write(config, configuration(place, address, access)); // in a directory that only this user may enter
        Path log = place.path().resolve("agent.log");
        ProcessBuilder builder = new ProcessBuilder(program.toString(), "--throwaway", "--config", config.toString())
                .directory(place.path().toFile())
                .redirectOutput(log.toFile())
                .redirectErrorStream(true);
        Map<String, String> needed = new TreeMap<>(builder.environment());
        needed.keySet().retainAll(ENVIRONMENT);
        needed.put("TMPDIR", place.path().toString());
        builder.environment().clear();
        builder.environment().putAll(needed);
        Process process = builder.start();
        place.beforeRemoval(process::destroyForcibly);
        String token = access.token(Instant.now().plus(TOKEN_VALID));
        Context itself = Context.of("drill", List.of("http://" + address));
        return new ThrowawayAgent(place, process, log, AgentClient.of(itself, Optional.of(token), ANSWER_MAX));
    }

    private static List<String> configuration(TemporaryRestoreDirectory place, String address, DrillCredentials access)
            throws JsonProcessingException {
        return List.of(
                "# Temporary configuration for a backup drill.",
                "server:",
                "  http_addr: " + quoted(address),
                "storage:",
                "  data_dir: " + quoted(place.data().toString()),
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

    /** What JSON writes, YAML reads; a path may hold what the agent would take for a variable. */
    private static String quoted(String text) throws JsonProcessingException {
        return Json.mapper().writeValueAsString(text.replace("${", "$${"));
    }

    /**
     * @param atMost from now on
     * @throws UnrestorableException if the agent does not accept the data
     * @throws CtlException if it ended for another reason, or takes longer
     */
    public void awaitReady(Duration atMost) throws IOException, UnrestorableException {
        long deadlineNanos = System.nanoTime() + atMost.toNanos();
        while (!client.isReady()) {
            place.requireUninterrupted();
            if (!process.isAlive()) {
                throw ended();
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new CtlException(
                        ExitCode.TIMEOUT,
                        "the restored agent is not ready after " + atMost.toSeconds() + "s; its log ends with: "
                                + lastLine(),
                        "to wait longer: --timeout 1h");
            }
            pause();
        }
    }

    private CtlException ended() throws IOException, UnrestorableException {
        for (String line : Files.readAllLines(log)) {
            if (line.startsWith(REFUSED)) {
                throw new UnrestorableException(
                        "an agent refuses to start on the restored data: " + line.substring(REFUSED.length()));
            }
        }
        return new CtlException(
                ExitCode.FAILURE,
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

    /** Its data is thrown away: nothing has to be brought to an end. */
    @Override
    public void close() {
        client.close();
        process.destroyForcibly();
        process.onExit().join();
    }

    /**
     * The right to read one throwaway agent: a secret that nobody else learns, and tokens made with it (RFC 7519,
     * HS256). The agent holds a whole copy of somebody's data, and every user of the machine reaches its port.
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

        /** {@code auth.jwt_secret} of the agent. */
        String secret() {
            return secret;
        }

        /** Lets its holder read, and nothing else. */
        String token(Instant until) {
            String content = encoded("{\"alg\":\"HS256\",\"typ\":\"JWT\"}") + "."
                    + encoded("{\"sub\":\"backup drill\",\"role\":\"read\",\"exp\":" + until.getEpochSecond() + "}");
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
