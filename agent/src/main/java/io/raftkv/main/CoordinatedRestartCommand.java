package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Role;
import io.raftkv.auth.JwtCodec;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.restart.CoordinatedRestart;
import io.raftkv.restart.RestartClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code raftkv-agent in-turn} command, which restarts the local agent once the cluster can tolerate its absence.
 */
@Command(
        name = "in-turn",
        description = {
            "Restart this host's agent when the cluster can tolerate its absence.",
            "Waits until a restart is safe, then runs the given command. If the wait times out, exits"
                    + " with code 6 without running the command."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent in-turn --pid \"$(systemctl show -P MainPID raftkv)\" -- systemctl restart raftkv"})
final class CoordinatedRestartCommand implements Callable<Integer> {
    /** A new token is signed for each request. The TTL allows for clock skew. */
    private static final Duration TOKEN_TTL = Duration.ofMinutes(10);

    @Spec
    private CommandSpec spec;

    @Option(names = "--pid", required = true, paramLabel = "PID", description = "Process ID of the running agent.")
    private long pid;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "5m",
            description = "How long to wait until a restart is safe (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    private boolean help;

    @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "The command that restarts the agent.")
    private List<String> command;

    @Override
    public Integer call() throws InterruptedException {
        try {
            return restart(new ProcessBuilder(command).inheritIO()).value();
        } catch (InvalidConfigException e) {
            e.problems().forEach(problem -> printMessage(problem.toString()));
            printMessage("the agent was not restarted, because it would not start with this configuration");
            return AgentExitCode.REFUSED.value();
        } catch (AccessDeniedException e) {
            printMessage("cannot read " + e.getFile() + ": run this as root");
        } catch (IOException e) {
            printMessage(e.getMessage());
        }
        return AgentExitCode.FAILURE.value();
    }

    private AgentExitCode restart(ProcessBuilder restart)
            throws IOException, InterruptedException, InvalidConfigException {
        Optional<ConfigSources> sources = sourcesOfRunningAgent();
        if (sources.isEmpty()) {
            return CoordinatedRestart.restartImmediately(restart);
        }
        AgentConfig config = ConfigLoader.load(sources.get()).config();
        String node = config.raft().nodeId();
        boolean signRequests = config.auth().enabled()
                && new PeerConnectionPolicy(config, () -> true)
                        .sendsCredentialsTo(config.server().advertiseHttp());
        Optional<JwtCodec> jwts = signRequests ? Optional.of(Agent.jwts(config)) : Optional.empty();
        RestartClient restartClient = new RestartClient(
                Agent.startClient(JettyTls.of(config)),
                () -> jwts.map(signer -> signer.sign(node, Role.ADMIN, TOKEN_TTL)));
        return new CoordinatedRestart(node, config.server().advertiseHttp(), restartClient, wait, this::printMessage)
                .run(restart);
    }

    /**
     * Reads the running agent's arguments and environment, which include any unit drop-ins and the active secret.
     *
     * @return empty if the process is not an agent or is still the launcher
     */
    private Optional<ConfigSources> sourcesOfRunningAgent() throws IOException {
        List<String> commandLine = readProcFile("cmdline");
        int main = commandLine.indexOf(Main.class.getName());
        if (main < 0) {
            return Optional.empty();
        }
        Map<String, String> environment = new HashMap<>();
        for (String variable : readProcFile("environ")) {
            int equals = variable.indexOf('=');
            if (equals > 0) {
                environment.put(variable.substring(0, equals), variable.substring(equals + 1));
            }
        }
        String[] arguments = commandLine.subList(main + 1, commandLine.size()).toArray(String[]::new);
        return Optional.of(
                CommandLine.populateCommand(new AgentCommand(), arguments).sources(environment));
    }

    private List<String> readProcFile(String file) throws IOException {
        try {
            byte[] bytes = Files.readAllBytes(Path.of("/proc", Long.toString(pid), file));
            return List.of(new String(bytes, StandardCharsets.UTF_8).split("\0"));
        } catch (NoSuchFileException exited) {
            return List.of();
        }
    }

    private void printMessage(String line) {
        spec.commandLine().getErr().println("raftkv-agent: " + line);
    }
}
