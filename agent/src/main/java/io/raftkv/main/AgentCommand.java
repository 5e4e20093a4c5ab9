package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.StopCause;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigProblem;
import io.raftkv.config.ConfigSources;
import io.raftkv.config.EnvironmentFileReader;
import io.raftkv.config.InvalidConfigException;
import io.raftkv.config.LoadedConfig;
import io.raftkv.config.LoopbackPorts;
import io.raftkv.config.PortTlsFilesResolver;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code raftkv-agent} command, which runs a node or validates a configuration. Its subcommands are added in
 * {@link Main}.
 */
@Command(
        name = "raftkv-agent",
        description = {
            "Run a node of a RaftKV cluster.",
            "Every key in config.yaml can also be set with an environment variable named RAFTKV_<SECTION>__<KEY>, for"
                    + " example RAFTKV_STORAGE__DATA_DIR. Flags override the environment, which overrides the file."
        },
        mixinStandardHelpOptions = true,
        versionProvider = AgentCommand.VersionProvider.class,
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent --config /etc/raftkv/config.yaml",
            "  raftkv-agent --config /etc/raftkv/config.yaml --validate",
            "  raftkv-agent --data-dir ./data --http-addr 127.0.0.1:8080"
        })
final class AgentCommand implements Callable<Integer> {
    /** The container image sets this variable. A node on loopback would be healthy there, but unreachable. */
    private static final String CONTAINER_VARIABLE = "KVSTORE_CONTAINER";

    @Spec
    private CommandSpec spec;

    @Option(names = "--config", paramLabel = "FILE", description = "Configuration file in YAML.")
    private Path config;

    @Option(names = "--validate", description = "Check the configuration, report every problem, and exit.")
    private boolean validate;

    @Option(names = "--settings", description = "Print the effective settings as JSON, without secrets, and exit.")
    private boolean printSettings;

    @Option(
            names = "--formats",
            description = "Print the format versions that this binary reads and writes as JSON, and exit.")
    private boolean formats;

    @Option(names = "--node-id", paramLabel = "NAME", description = "raft.node_id")
    private String nodeId;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "storage.data_dir")
    private String dataDir;

    @Option(names = "--http-addr", paramLabel = "ADDRESS", description = "server.http_addr")
    private String httpAddr;

    @Option(names = "--raft-addr", paramLabel = "ADDRESS", description = "raft.raft_addr")
    private String raftAddr;

    @Option(names = "--join-addr", paramLabel = "URL", description = "raft.join_addr")
    private String joinAddr;

    @Option(names = "--bootstrap", description = "raft.bootstrap")
    private boolean bootstrap;

    @Option(names = "--log-level", paramLabel = "LEVEL", description = "log.level")
    private String logLevel;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Set any configuration key, for example raft.enabled=true.")
    private Map<String, String> settings = new HashMap<>();

    @Option(
            names = "--throwaway",
            description = {
                "Run an isolated agent to test a copy of a node. The agent contacts no other agents and"
                        + " expires no keys. It exits when its standard input closes, even if its parent process"
                        + " was killed."
            })
    private boolean throwaway;

    /** Used only by {@code class-archive}. */
    @Option(names = "--rehearse", paramLabel = "EXTENT", hidden = true)
    private AgentTrainingScope rehearsed;

    boolean isThrowaway() {
        return throwaway;
    }

    @Override
    public Integer call() {
        PrintWriter err = spec.commandLine().getErr();
        if (formats) {
            spec.commandLine().getOut().println(Json.text(BuildInfo.load().formats()));
            return AgentExitCode.OK.value();
        }
        // On a busy machine, seconds pass before the node handles signals itself.
        StopSignal.handle(signal ->
                FatalExit.logAndHalt(() -> err.println(signal.startupAbortedMessage()), signal.immediateExitCode()));
        if (!printSettings) {
            EnvironmentFileReader.mistakes(Optional.ofNullable(config), System.getenv())
                    .forEach(mistake -> err.println("warning: " + mistake));
        }
        LoadedConfig loaded;
        try {
            loaded = validate ? ConfigLoader.check(sources()) : ConfigLoader.load(sources());
        } catch (InvalidConfigException e) {
            if (!validate && !printSettings) {
                ConfigProblem last = e.problems().get(e.problems().size() - 1);
                ExitLog.write(last.cause(), last.file());
                // The problems quote the configuration, which callers with the monitor role may not read.
                historyDirectory()
                        .ifPresent(cache -> new HistoryRecorder(cache, Optional.of(cache))
                                .recordStartFailure(
                                        AgentExitCode.FAILURE,
                                        last.cause() == StopCause.FILE_UNREADABLE
                                                ? "permission to read a configured file is denied"
                                                : last.cause() == StopCause.CERTIFICATE_EXPIRED
                                                        ? "a certificate has expired"
                                                        : "the configuration is invalid"));
            }
            e.problems().forEach(problem -> err.println("raftkv-agent: " + problem));
            return AgentExitCode.FAILURE.value();
        }
        LoopbackPorts loopback = loaded.config().loopback();
        if (System.getenv(CONTAINER_VARIABLE) != null && !loopback.byKey().isEmpty() && !printSettings) {
            err.println("raftkv-agent: no client outside the container could connect: " + loopback.explain());
            return AgentExitCode.FAILURE.value();
        }
        if (validate) {
            return finishValidation(loaded, err).value();
        }
        if (printSettings) {
            spec.commandLine().getOut().println(Json.text(loaded.response()));
            return AgentExitCode.OK.value();
        }
        if (rehearsed != null
                && (loaded.config().raft().enabled()
                        || Files.exists(loaded.config().storage().dataDir()))) {
            err.println(
                    "raftkv-agent: --rehearse writes keys, so it needs raft.enabled: false and a new data directory");
            return AgentExitCode.FAILURE.value();
        }
        if (throwaway && loaded.config().raft().enabled()) {
            err.println(
                    "raftkv-agent: --throwaway needs raft.enabled: false, because members of a cluster contact each other");
            return AgentExitCode.FAILURE.value();
        }

        AgentProcess process = new AgentProcess(loaded, throwaway, historyDirectory(), BuildInfo.load());
        int outcome = process.run(err);
        return outcome == AgentProcess.RUNNING && rehearsed != null ? process.runTraining(rehearsed, err) : outcome;
    }

    /** A training run or test copy may be a child of the service and must not write to the service's history. */
    private Optional<Path> historyDirectory() {
        return throwaway || rehearsed != null ? Optional.empty() : SystemdNotifier.cacheDirectory();
    }

    private AgentExitCode finishValidation(LoadedConfig loaded, PrintWriter err) {
        try {
            Stream.concat(loaded.warnings().stream(), PortTlsFilesResolver.validate(loaded.config()).stream())
                    .forEach(warning -> err.println("warning: " + warning));
        } catch (IOException e) {
            err.println("raftkv-agent: " + ErrorMessages.of(e));
            return AgentExitCode.FAILURE;
        }
        spec.commandLine().getOut().println("configuration is valid");
        return AgentExitCode.OK;
    }

    /** Returns the configuration sources: flags, environment and file. */
    ConfigSources sources() {
        return sources(
                validate || printSettings
                        ? EnvironmentFileReader.serviceEnvironment(Optional.ofNullable(config), System.getenv())
                        : System.getenv());
    }

    ConfigSources sources(Map<String, String> environment) {
        return new ConfigSources(flags(), environment, Optional.ofNullable(config));
    }

    private Map<String, String> flags() {
        Map<String, String> flags = new HashMap<>(settings);
        put(flags, "raft.node_id", nodeId);
        put(flags, "storage.data_dir", dataDir);
        put(flags, "server.http_addr", httpAddr);
        put(flags, "raft.raft_addr", raftAddr);
        put(flags, "raft.join_addr", joinAddr);
        put(flags, "raft.bootstrap", bootstrap ? "true" : null);
        put(flags, "log.level", logLevel);
        return flags;
    }

    private static void put(Map<String, String> flags, String key, String value) {
        if (value != null) {
            flags.put(key, value);
        }
    }

    /** Provides the output of {@code --version}. */
    static final class VersionProvider implements picocli.CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {BuildInfo.load().versionLine()};
        }
    }
}
