package io.raftkv.ctl.feature.playground;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Manages a playground node's files: {@code config.yaml}, {@code data/}, {@code agent.log}, {@code agent.pid} while it
 * runs, and a file named "program" after an upgrade.
 */
record NodeDirectory(Path path) {
    private static final int LOG_LINES_SHOWN = 15;
    /**
     * A bootstrap node listens for three election timeouts. A short timeout is safe for a single node, even on a busy
     * machine, because it has no leader to lose.
     */
    private static final String SINGLE_NODE_ELECTION_TIMEOUT = "100ms";

    Path config() {
        return path.resolve("config.yaml");
    }

    Path data() {
        return path.resolve("data");
    }

    Path log() {
        return path.resolve("agent.log");
    }

    private Path pidFile() {
        return path.resolve("agent.pid");
    }

    private Path stopMarker() {
        return path.resolve("agent.stopping");
    }

    /** Creates the directory and writes the node's configuration. */
    void create(PlaygroundNode node, PlaygroundSpec plan) throws IOException {
        Files.createDirectories(path);
        boolean bootstrap = node.equals(plan.nodes().get(0));
        String others = plan.nodes().stream()
                .filter(other -> !other.equals(node))
                .map(other -> '"' + other.url() + '"')
                .collect(Collectors.joining(", ", "[", "]"));
        List<String> lines = new ArrayList<>(List.of(
                "# Written by raftkvctl playground " + plan.name() + ".",
                "server:",
                // Prevents DNS rebinding, by which a web page can reach 127.0.0.1 under its own host name.
                "  names: [auto]",
                "  http_addr: \"" + node.httpAddress() + '"',
                "storage:",
                "  data_dir: \"" + data() + '"',
                "raft:",
                "  enabled: true",
                "  node_id: \"" + node.id() + '"',
                "  raft_addr: \"" + node.raftAddress() + '"',
                "  join_addr: " + others,
                "  bootstrap: " + bootstrap));
        if (plan.nodes().size() == 1) {
            lines.add("  election_timeout: " + SINGLE_NODE_ELECTION_TIMEOUT);
        }
        lines.addAll(List.of("limits:", "  memory: 512MiB"));
        Files.write(config(), lines);
    }

    private Map<String, Optional<String>> settings() {
        Map<String, Optional<String>> settings = new HashMap<>();
        try {
            ConfigFile.read(config().toString(), TextFileReader.bytes(config()))
                    .settings()
                    .forEach(setting -> settings.put(setting.key(), setting.value()));
        } catch (IOException removed) {
            // The node was removed, so there is no agent to connect to.
        }
        return settings;
    }

    Optional<String> etcdUrl() {
        return settings()
                .getOrDefault(EtcdSettings.ADDR, Optional.empty())
                .map(address -> (hasTls() ? "https://" : "http://") + address);
    }

    boolean hasTls() {
        return Optional.of("true").equals(settings().get("tls.enabled"));
    }

    /** Returns whether the node serves clients without TLS. */
    boolean acceptsPlaintext() {
        return !hasTls()
                || settings()
                        .getOrDefault("tls.plain", Optional.empty())
                        .filter(plain -> !plain.equals("refused"))
                        .isPresent();
    }

    /** Returns a context that matches the node's current configuration, using TLS if it is enabled. */
    Context contextOf(PlaygroundNode node) {
        Map<String, Optional<String>> settings = settings();
        if (!Optional.of("true").equals(settings.get("tls.enabled"))) {
            return Context.of(node.id(), List.of(node.url()));
        }
        return Context.of(node.id(), List.of(node.secureUrl()))
                .withTls(new ClientTlsFiles(
                        settings.get("tls.ca").map(Path::of),
                        settings.get("tls.certificate").map(Path::of),
                        settings.get("tls.key").map(Path::of)));
    }

    /** Returns the most recently started process, which may have exited, or empty if none is recorded. */
    Optional<ProcessIdentity> recordedProcess() throws IOException {
        try {
            return Optional.of(ProcessIdentity.parse(Files.readString(pidFile())));
        } catch (NoSuchFileException | IllegalArgumentException neverStartedOrHalfWritten) {
            return Optional.empty();
        }
    }

    /** Returns the binary that overrides the playground's original binary, if any. */
    Optional<Path> binary() throws IOException {
        return readBinaryPath("program");
    }

    /** Returns the binary that the node ran before its last upgrade, if any. */
    Optional<Path> previousBinary() throws IOException {
        return readBinaryPath("program.before");
    }

    private Optional<Path> readBinaryPath(String file) throws IOException {
        return Files.exists(path.resolve(file))
                ? Optional.of(Path.of(Files.readString(path.resolve(file))))
                : Optional.empty();
    }

    /** Records a change of binary. Switching back to the previous binary leaves no further rollback target. */
    void switchBinary(Path current, Path next) throws IOException {
        if (!previousBinary().equals(Optional.of(next))) {
            Files.writeString(path.resolve("program.before"), current.toString());
        }
        Files.writeString(path.resolve("program"), next.toString());
    }

    Optional<StartGuard> startGuard() throws IOException {
        Path file = path.resolve(StartGuard.FILE_NAME);
        return Files.exists(file)
                ? Optional.of(StartGuard.parse(path.getFileName().toString(), file.toString(), Files.readString(file)))
                : Optional.empty();
    }

    void setStartGuard(StartGuard guard) throws IOException {
        Path part = Files.writeString(path.resolve(StartGuard.FILE_NAME + ".part"), guard.description() + "\n");
        Files.move(part, path.resolve(StartGuard.FILE_NAME), StandardCopyOption.ATOMIC_MOVE);
    }

    void liftStartGuard() throws IOException {
        Files.deleteIfExists(path.resolve(StartGuard.FILE_NAME));
    }

    void record(ProcessIdentity identity) throws IOException {
        Files.writeString(pidFile(), identity.format());
    }

    /** Records a stop request, because the command that made it may be killed before the agent exits. */
    void recordStopping() throws IOException {
        Files.writeString(stopMarker(), "");
    }

    boolean isStopping() {
        return Files.exists(stopMarker());
    }

    void recordExit() throws IOException {
        Files.deleteIfExists(pidFile());
        Files.deleteIfExists(stopMarker());
    }

    /** @return the last lines of the node's log, for an error message */
    String logTail() throws IOException {
        if (!Files.exists(log())) {
            return "";
        }
        List<String> lines = Files.readAllLines(log());
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
    }
}
