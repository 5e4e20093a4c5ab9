package io.raftkv.ctl.cli;

import java.util.function.Supplier;
import io.raftkv.config.Values;
import io.raftkv.ctl.cli.RootCommand.ProgramVersion;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.hosts.Service;
import io.raftkv.ctl.output.Console;
import io.raftkv.ctl.output.Output;
import io.raftkv.ctl.output.Output.Verbosity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code raftkvctl} itself. */
@Command(
        name = "raftkvctl",
        synopsisHeading = "Usage: ",
        description = "Operate RaftKV clusters.",
        footer = {
            "raftkvctl playground start",
            "raftkvctl status --context playground",
            "raftkvctl kv put greeting hello --endpoints http://localhost:8080"
        },
        versionProvider = ProgramVersion.class)
public final class RootCommand implements Runnable {
    private final Registry registry;
    private final Map<String, String> environment;
    private final Console console;
    private CommandAudit audit;
    private Invocation audited;

    @Spec
    private CommandSpec spec;

    @Mixin
    private GlobalOptions options;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show help for a command.")
    private boolean help;

    @Option(names = "--version", versionHelp = true, description = "Print the version of raftkvctl.")
    private boolean version;

    public RootCommand(Registry registry, Map<String, String> environment, Console console) {
        this.registry = registry;
        this.environment = withoutMarks(environment);
        this.console = console;
    }

    /** A file of variables may have quotes and line ends of Windows, and Docker and systemd pass some of them on. */
    private static Map<String, String> withoutMarks(Map<String, String> environment) {
        Map<String, String> bare = new HashMap<>(environment);
        bare.replaceAll((name, text) ->
                name.startsWith("RAFTKVCTL_") || name.equals("RAFTKV_AGENT") ? Values.bare(text) : text);
        return bare;
    }

    /** Without a command there is nothing to do but to say what there is. */
    @Override
    public void run() {
        spec.commandLine().usage(console.err());
        throw new CommandLine.ParameterException(spec.commandLine(), "no command was given");
    }

    /** A command that changes something begins: it is written down here, and again when it is over. */
    void audit(CommandAudit command, Invocation invocation) {
        audit = command;
        audited = invocation;
        audit.begun(invocation.known());
    }

    /** The command is over. */
    public void ended(int exitCode) {
        if (audit != null) {
            audit.ended(audited.known(), exitCode);
        }
    }

    public Invocation invocation() {
        Verbosity verbosity =
                options.quiet() ? Verbosity.QUIET : options.verbose() ? Verbosity.VERBOSE : Verbosity.NORMAL;
        Output output = new Output(console, options.format(environment), verbosity, options.colours(environment));
        return new Invocation(registry, options, environment, output);
    }

    /** The version of this program, written into it by the build. */
    public static final class ProgramVersion implements IVersionProvider {
        public static String text() {
            // The class archive has the jar's manifest at hand, whereas a resource is searched for in all modules and
            // jars.
            String ofJar = ProgramVersion.class.getPackage().getImplementationVersion();
            if (ofJar != null) {
                return ofJar;
            }
            try (InputStream in = ProgramVersion.class.getResourceAsStream("/io/raftkv/ctl/version.properties")) {
                Properties properties = new Properties();
                properties.load(in);
                return properties.getProperty("version");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String[] getVersion() {
            return new String[] {"raftkvctl " + text()};
        }
    }

    /**
     * The extensions that features provide to the command framework, which imports no feature.
     *
     * @param services returns the service of a playground node, and nothing for any other node
     * @param kinds creates every kind of operation that a journal may contain
     * @param commands the commands that other features may run, by name
     */
    public record Registry(
            Function<NodeEntry, Optional<Service>> services, Function<Invocation, List<OperationKind>> kinds, Map<String, Supplier<LeafCommand>> commands) {
        /** A registry without any features. */
        public static final Registry EMPTY = new Registry(node -> Optional.empty(), invocation -> List.of(), Map.of());
    }
}
