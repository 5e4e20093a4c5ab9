package io.raftkv.ctl.base.host;

import io.raftkv.api.Json;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.output.UncheckedIo;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Manages the agent installed on a host, whether from a package, as a single file, or as a directory tree. Uploaded and replaced packages are kept on the host, each in a directory named after its checksum.
 *
 * @param unit the systemd unit, which determines the binary that is started
 */
record HostAgentInstaller(Host host, String unit) implements AgentInstaller {
    private static final String HOME = "/var/lib/raftkvctl";
    private static final String INCOMING = HOME + "/incoming";
    /** Allows for a slow disk or a busy package manager. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * The exit status of the script's {@code refuse} function. The last two error lines are the reason and the remedy.
     */
    private static final int REFUSED_STATUS = 65;

    @Override
    public Optional<String> installed() {
        return checksum(run("installed", List.of(), TIMEOUT));
    }

    @Override
    public Optional<String> previous() {
        return checksum(run("previous", List.of(), TIMEOUT));
    }

    private static Optional<String> checksum(CommandOutcome outcome) {
        return Optional.of(outcome.text().strip()).filter(text -> !text.isEmpty());
    }

    @Override
    public String stage(AgentPackage agentPackage, Duration timeout) {
        run("preflight", List.of(agentPackage.kind().label(), agentPackage.name()), TIMEOUT);
        UncheckedIo.run(
                () -> host.copy(agentPackage.source(), agentPackage.name(), HostFileSpec.of(INCOMING, "600"), timeout));
        return run("take_in", List.of(agentPackage.kind().label(), agentPackage.name()), timeout)
                .text()
                .strip();
    }

    @Override
    public void saveForRollback() {
        run("keep", List.of(), TIMEOUT);
    }

    @Override
    public AgentBinaryReport inspect(String checksum) {
        return AgentBinaryReport.parse(
                host.node(), run("examine", List.of(checksum), TIMEOUT).lines());
    }

    @Override
    public List<String> validate(String configuration) {
        return run("validate", List.of(configuration), TIMEOUT).lines();
    }

    @Override
    public List<String> policyOverrides(String checksum) {
        return run("exceptions", List.of(checksum), TIMEOUT).lines();
    }

    @Override
    public Optional<ConfigResponse> settings(String configuration) {
        return Optional.of(run("settings", List.of(configuration), TIMEOUT).text())
                .filter(json -> !json.isBlank())
                .map(json -> UncheckedIo.get(() -> Json.mapper().readValue(json, ConfigResponse.class)));
    }

    @Override
    public String signToken(String name, Duration ttl) {
        return run("sign_token", List.of(name, ttl.toSeconds() + "s"), TIMEOUT)
                .text()
                .strip();
    }

    @Override
    public void awaitPackageManager(String checksum, Duration timeout) {
        run("await_turn", List.of(checksum, String.valueOf(timeout.toSeconds())), timeout.plus(TIMEOUT));
    }

    @Override
    public void install(String checksum, Duration timeout) {
        run("install_agent", List.of(checksum), timeout);
    }

    @Override
    public AgentPackage fetch(Path directory) {
        saveForRollback();
        return download(installed().orElseThrow(), directory);
    }

    @Override
    public Optional<AgentPackage> fetchPrevious(Path directory) {
        return previous().map(checksum -> download(checksum, directory));
    }

    private AgentPackage download(String checksum, Path directory) {
        Path file = directory.resolve("raftkv-agent");
        try (OutputStream out = Files.newOutputStream(file)) {
            HostCommand command = host.privileged("cat", "--", HOME + "/" + checksum + "/package")
                    .withTimeout(TIMEOUT);
            if (!host.pipe(command, out).isSuccess()) {
                throw new HostException(
                        HostProblem.COPY_INCOMPLETE,
                        host.node() + ": the agent package was not copied completely",
                        "try again");
            }
            return AgentPackage.of(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void remove() {
        run("remove_agent", List.of(), TIMEOUT);
    }

    @Override
    public void prune() {
        run("tidy", List.of(), TIMEOUT);
    }

    private CommandOutcome run(String function, List<String> arguments, Duration timeout) {
        String script = ShellScript.load("agent-installer.sh");
        CommandOutcome outcome = host.run(host.privileged("sh", "-c", script, "agent software", unit, function)
                .append(arguments)
                .withTimeout(timeout));
        if (outcome.exitStatus() == REFUSED_STATUS) {
            List<String> errorLines = outcome.errors().lines().toList();
            throw new HostException(
                    HostProblem.SOFTWARE_REFUSED,
                    host.node() + ": " + errorLines.get(errorLines.size() - 2),
                    errorLines.get(errorLines.size() - 1));
        }
        if (!outcome.isSuccess()) {
            throw new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    host.node() + ": " + HostFailureClassifier.lastLine(outcome.errors()),
                    null);
        }
        return outcome;
    }
}
