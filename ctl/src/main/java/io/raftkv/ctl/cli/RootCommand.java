package io.raftkv.ctl.cli;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.service.audit.CommandAuditRecorder;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The top-level {@code raftkvctl} command, which holds the global options and creates the {@link Invocation}. */
@Command(
        name = "raftkvctl",
        synopsisHeading = "Usage: ",
        description = "Operate RaftKV clusters.",
        footer = {
            "raftkvctl playground start",
            "raftkvctl status --context playground",
            "raftkvctl kv put greeting hello --endpoints http://localhost:8080"
        },
        versionProvider = CtlVersion.class)
public final class RootCommand implements Runnable {
    private final ExtensionRegistry registry;
    private final Map<String, String> environment;
    private final Console console;
    private CommandAuditRecorder audit;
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

    public RootCommand(ExtensionRegistry registry, Map<String, String> environment, Console console) {
        this.registry = registry;
        this.environment = unquoteVariables(environment);
        this.console = console;
    }

    /** Strips quotes and Windows line endings, which Docker and systemd can pass through from an environment file. */
    private static Map<String, String> unquoteVariables(Map<String, String> environment) {
        Map<String, String> bare = new HashMap<>(environment);
        bare.replaceAll((name, text) ->
                name.startsWith("RAFTKVCTL_") || name.equals("RAFTKV_AGENT") ? ValueParsers.unquote(text) : text);
        return bare;
    }

    /** Prints the usage and fails, because no command was given. */
    @Override
    public void run() {
        spec.commandLine().usage(console.err());
        throw new CommandLine.ParameterException(spec.commandLine(), "no command was given");
    }

    /** Records the start of a mutating command in the audit log. {@link #recordExit} records its end. */
    void audit(CommandAuditRecorder command, Invocation invocation) {
        audit = command;
        audited = invocation;
        audit.recordStart(invocation.auditScope());
    }

    /** Records the exit code if the command is being audited. */
    public void recordExit(int exitCode) {
        if (audit != null) {
            audit.recordEnd(audited.last().auditScope(), exitCode, audited.changedNothing());
        }
    }

    public Invocation invocation() {
        Verbosity verbosity =
                options.quiet() ? Verbosity.QUIET : options.verbose() ? Verbosity.VERBOSE : Verbosity.NORMAL;
        Output output = new Output(console, options.format(environment), verbosity, options.useColor(environment));
        return new Invocation(registry, options, environment, output);
    }
}
