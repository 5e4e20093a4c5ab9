package io.raftkv.ctl;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.ctl.base.context.HomeOwnershipRestorer;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.ctl.base.output.Palette;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.base.output.StdoutWriteException;
import io.raftkv.ctl.base.output.TerminalEscaper;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.base.output.TimeZoneResolver;
import io.raftkv.ctl.cli.CtlVersion;
import io.raftkv.ctl.cli.ExternalCommand;
import io.raftkv.ctl.cli.RootCommand;
import io.raftkv.util.DnsCache;
import io.raftkv.util.ErrorMessages;
import io.raftkv.util.InvalidUtf8Detector;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of {@code raftkvctl}. This is the only place where exceptions are mapped to exit codes. */
public final class RaftkvCtl {
    private static final String BUG = "this is a bug in raftkvctl: ";
    private static final String BUG_REMEDY = "run it again with RAFTKVCTL_DEBUG=1, and report the stack trace";

    private final Map<String, String> environment;
    private final Console console;
    private final ErrorPrinter errors;
    private boolean stdoutFailureReported;

    private RaftkvCtl(List<String> arguments, Map<String, String> environment, Console console) {
        this.environment = environment;
        boolean dumb = "dumb".equals(environment.get("TERM"));
        this.console = dumb ? console.onDumbTerminal() : console;
        boolean useColor = console.errTerminal()
                && !dumb
                && environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !arguments.contains("--no-color");
        this.errors = new ErrorPrinter(
                console.err(),
                useColor ? Palette.COLORS : Palette.NONE,
                wantsStructuredOutput(arguments, environment),
                arguments.contains("--quiet") || arguments.contains("-q"));
    }

    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler(new UncaughtErrorHandler());
        DnsCache.configure();
        String zone = System.getenv("TZ");
        if (zone != null && System.getProperty("user.timezone", "").isEmpty()) {
            TimeZoneResolver.install(zone, System.err);
        }
        int status = run(List.of(arguments), System.getenv(), Console.system());
        // Since Java 21, System.exit first searches all jars for a logger. Letting the last thread finish avoids that
        // cost.
        if (status != ExitCode.OK.value() || hasNonDaemonThreads()) {
            System.exit(status);
        }
    }

    /** Returns whether a non-daemon thread might prevent the JVM from exiting. */
    private static boolean hasNonDaemonThreads() {
        Thread[] threads = new Thread[Thread.activeCount() + 1];
        int count = Thread.enumerate(threads);
        for (int i = 0; i < count; i++) {
            if (!threads[i].isDaemon() && !threads[i].equals(Thread.currentThread())) {
                return true;
            }
        }
        return count == threads.length; // a full array may have missed some threads
    }

    /**
     * Runs one command without exiting the JVM.
     *
     * @return the exit status, from 0 to 255
     */
    public static int run(List<String> arguments, Map<String, String> environment, Console console) {
        if (arguments.equals(List.of("--version"))) {
            console.out().println("raftkvctl " + CtlVersion.text()); // avoids loading Picocli
            console.out().flush();
            return ExitCode.OK.value();
        }
        if (!arguments.isEmpty() && arguments.get(0).equals(ShellCompleter.COMMAND_NAME)) {
            ShellCompleter.run(arguments.subList(1, arguments.size()), environment, console);
            console.out().flush();
            return ExitCode.OK.value();
        }
        if (arguments.size() == 2 && arguments.get(0).equals(CliTrainingRun.COMMAND_NAME)) {
            return CliTrainingRun.run(Path.of(arguments.get(1)), console);
        }
        RaftkvCtl program = new RaftkvCtl(ExternalCommand.beforeDelimiter(arguments), environment, console);
        try {
            int status = program.execute(arguments);
            console.out().flush();
            return status;
        } catch (StdoutWriteException lost) {
            return program.reportFailure(lost);
        }
    }

    private int execute(List<String> arguments) {
        Optional<String> unreadable = InvalidUtf8Detector.checkArguments(arguments);
        if (unreadable.isPresent()) {
            return reportFailure(CtlException.usage(
                    unreadable.get(),
                    "use a UTF-8 terminal, or pass a binary key with --key-base64 and a binary value with --file"));
        }
        CommandLine line = CommandTree.forExecution(arguments, environment, console);
        line.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
        ExceptionHandler exceptionHandler = new ExceptionHandler(this);
        line.setParameterExceptionHandler(exceptionHandler);
        line.setExecutionExceptionHandler(exceptionHandler);
        int value;
        try {
            value = line.execute(arguments.toArray(new String[0]));
        } catch (OutOfMemoryError e) {
            value = reportFailure(HeapLimit.exceeded(e));
        }
        ((RootCommand) line.getCommandSpec().userObject()).recordExit(value);
        HomeOwnershipRestorer.restore(environment);
        return value;
    }

    /** Exits if a background thread runs out of memory, because the command might wait for that thread forever. */
    private record UncaughtErrorHandler() implements Thread.UncaughtExceptionHandler {
        @Override
        public void uncaughtException(Thread thread, Throwable problem) {
            if (problem instanceof OutOfMemoryError e) {
                System.err.println("error: " + HeapLimit.exceeded(e).getMessage());
                Runtime.getRuntime().halt(ExitCode.FAILURE.value()); // exit would block in a shutdown hook
            }
            System.err.println("error: " + BUG + problem + "; " + BUG_REMEDY);
            printStackTraceIfRequested(problem, System.getenv(), System.err);
        }
    }

    /** Handles Picocli's parse and execution exceptions. */
    private record ExceptionHandler(RaftkvCtl program)
            implements IParameterExceptionHandler, IExecutionExceptionHandler {
        @Override
        public int handleParseException(ParameterException problem, String[] arguments) {
            return program.reportUsageError(problem).value();
        }

        @Override
        public int handleExecutionException(Exception problem, CommandLine command, ParseResult parsed) {
            return program.reportFailure(problem);
        }
    }

    private ExitCode reportUsageError(ParameterException problem) {
        CommandLine command = problem.getCommandLine();
        String remedy = command.getCommandSpec().qualifiedName() + " --help";
        String message = problem.getMessage();
        if (problem instanceof UnmatchedArgumentException unmatched) {
            message = words(command, unmatched);
            remedy = CorrectionSuggester.of(unmatched)
                            .map(text -> text + " See ")
                            .orElse("")
                    + remedy;
            if (unmatched.isUnknownOption() && command.getCommandName().equals("put")) {
                remedy += "; a value that begins with - needs -- before it: raftkvctl kv put KEY -- VALUE";
            }
        }
        errors.print(ExitCode.USAGE.value(), ExitCode.USAGE.name(), message, Optional.of(remedy));
        return ExitCode.USAGE;
    }

    private static String words(CommandLine command, UnmatchedArgumentException unmatched) {
        String has = unmatched.isUnknownOption()
                ? " has no option '"
                : command.getSubcommands().isEmpty() ? " does not expect '" : " has no command '";
        return "'" + command.getCommandSpec().qualifiedName() + "'" + has
                + unmatched.getUnmatched().get(0) + "'";
    }

    private int reportFailure(Exception problem) {
        if (problem instanceof CtlException known) {
            errors.print(known.exitStatus(), known.code(), known.getMessage(), known.remedySteps());
            return known.exitStatus();
        }
        if (problem instanceof StdoutWriteException lost) {
            // The final flush fails again.
            if (!lost.isBrokenPipe() && !stdoutFailureReported) {
                stdoutFailureReported = true;
                errors.print(ExitCode.FAILURE.value(), "IO", lost.getMessage(), Optional.empty());
            }
            return ExitCode.FAILURE.value();
        }
        if (problem instanceof UncheckedIOException unchecked) {
            return reportFailure(unchecked.getCause());
        }
        if (problem.getCause() instanceof OutOfMemoryError e) {
            return reportFailure(HeapLimit.exceeded(e));
        }
        if (problem instanceof IOException io) {
            ExitCode code = CtlException.exitCodeOf(io);
            errors.print(code.value(), code == ExitCode.FAILURE ? "IO" : code.name(), ErrorMessages.of(io), remedy(io));
            return code.value();
        }
        errors.print(ExitCode.FAILURE.value(), "INTERNAL", BUG + problem, Optional.of(BUG_REMEDY));
        printStackTraceIfRequested(problem, environment, console.err());
        return ExitCode.FAILURE.value();
    }

    private static void printStackTraceIfRequested(
            Throwable problem, Map<String, String> environment, PrintStream err) {
        if (!environment.getOrDefault("RAFTKVCTL_DEBUG", "").isEmpty()) {
            problem.printStackTrace(err);
        }
    }

    private static Optional<String> remedy(IOException problem) {
        if (problem instanceof RemoteStorageException place) {
            return place.remedy();
        }
        if (problem instanceof BackupInvalidException) {
            return Optional.of("use another backup, or a copy of this one: raftkvctl backup list");
        }
        return problem instanceof AccessDeniedException
                ? Optional.of("if it belongs to root, run the same command with sudo")
                : Optional.empty();
    }

    /**
     * Returns whether JSON or YAML output was requested. Inspects the raw arguments, because parsing itself may fail.
     */
    private static boolean wantsStructuredOutput(List<String> arguments, Map<String, String> environment) {
        String format = environment.getOrDefault("RAFTKVCTL_OUTPUT", "");
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if ((argument.equals("-o") || argument.equals("--output")) && i + 1 < arguments.size()) {
                format = arguments.get(i + 1);
            } else if (argument.startsWith("--output=")) {
                format = argument.substring("--output=".length());
            } else if (argument.startsWith("-o") && argument.length() > 2 && !argument.startsWith("--")) {
                format = argument.substring(2).replace("=", "");
            }
        }
        return format.equalsIgnoreCase("json") || format.equalsIgnoreCase("yaml");
    }

    /**
     * Prints a command's error and its remedy to stderr. With {@code --quiet}, both go on one line to suit cron mail
     * and logs. With structured output, they form one JSON object.
     */
    static final class ErrorPrinter {
        private final PrintStream err;
        private final Palette palette;
        private final boolean structured;
        private final boolean quiet;

        ErrorPrinter(PrintStream err, Palette palette, boolean structured, boolean quiet) {
            this.err = err;
            this.palette = palette;
            this.structured = structured;
            this.quiet = quiet;
        }

        void print(int exitStatus, String code, String message, Optional<String> remedy) {
            if (structured) {
                err.println(TerminalEscaper.escapeMessage(json(exitStatus, code, message, remedy)));
                return;
            }
            if (quiet) {
                String line = message + remedy.map(text -> "; try: " + text).orElse("");
                print(palette.paint("error:", TextStyle.BAD), line.replaceAll("\\s*\\R\\s*", "; "));
                return;
            }
            print(palette.paint("error:", TextStyle.BAD), message);
            remedy.ifPresent(
                    text -> print("  " + palette.paint("try:", TextStyle.FAINT), text.replace("\n", "\n       ")));
        }

        private void print(String label, String text) {
            err.println(label + " " + TerminalEscaper.escapeMessage(text));
        }

        private static String json(int exitStatus, String code, String message, Optional<String> remedy) {
            ObjectNode error = Json.mapper().createObjectNode();
            error.put("apiVersion", "raftkvctl/v1");
            error.put("kind", "Error");
            error.put("error", message);
            error.put("code", code);
            error.put("exit_code", exitStatus);
            remedy.ifPresent(text -> error.put("remedy", text.replace("\n", "; ")));
            return Json.text(error);
        }
    }
}
