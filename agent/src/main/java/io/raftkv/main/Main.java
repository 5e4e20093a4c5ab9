package io.raftkv.main;

import io.raftkv.api.AgentExitCode;
import io.raftkv.config.ValueParsers;
import io.raftkv.offline.OfflineCommand;
import io.raftkv.util.DnsCache;
import io.raftkv.util.InvalidUtf8Detector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/** The entry point of {@code raftkv-agent}. */
public final class Main {
    /** Wide enough that no example is wrapped. */
    private static final int HELP_WIDTH = 100;

    private Main() {}

    public static void main(String[] arguments) {
        StartupProperties.apply();
        DnsCache.configure();
        LogSetup.applyDefaults();
        Optional<String> unreadable = InvalidUtf8Detector.checkArguments(List.of(arguments));
        if (unreadable.isPresent()) {
            System.err.println("raftkv-agent: " + unreadable.get() + "; use a terminal that is set to UTF-8");
            System.exit(AgentExitCode.USAGE.value());
        }
        int code = commandLine(List.of(arguments)).execute(arguments);
        if (code != AgentProcess.RUNNING) {
            System.exit(code);
        }
    }

    private static Duration duration(String text) {
        try {
            return ValueParsers.duration(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    /** @param arguments used to build only the subcommands that they need */
    static CommandLine commandLine(List<String> arguments) {
        AgentCommand agent = new AgentCommand();
        return new CommandLine(agent)
                .addSubcommand(
                        arguments.contains(OfflineCommand.NAME)
                                ? OfflineCommand.forArguments(arguments)
                                : new OfflineCommand())
                .addSubcommand(new TokenCommand())
                .addSubcommand(new CoordinatedRestartCommand())
                .setUsageHelpWidth(HELP_WIDTH)
                .registerConverter(Duration.class, Main::duration)
                .setExecutionStrategy(parsed -> {
                    if (agent.isThrowaway()) {
                        ParentMonitor.start(
                                System.in,
                                () -> FatalExit.logAndHalt(
                                        () -> System.err.println(
                                                "raftkv-agent: stopped, because the process that started it with"
                                                        + " --throwaway has exited"),
                                        AgentExitCode.ABANDONED));
                    }
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    command.getErr().println("raftkv-agent: " + failure);
                    return AgentExitCode.FAILURE.value();
                })
                .setParameterExceptionHandler((failure, parsed) -> {
                    failure.getCommandLine()
                            .getErr()
                            .println("raftkv-agent: " + failure.getMessage() + " (see --help)");
                    return AgentExitCode.USAGE.value();
                });
    }
}
