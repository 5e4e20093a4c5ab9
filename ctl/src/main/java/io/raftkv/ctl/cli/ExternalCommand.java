package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A user command given after {@code --}. It runs with the caller's environment, plus variables that select the same
 * cluster.
 */
public final class ExternalCommand {
    private static final String DELIMITER = "--";
    /** Extracts the operating system's error text from the exception messages of Java 17 and later. */
    private static final Pattern SYSTEM_ERROR =
            Pattern.compile("(?s)^(?:error=\\d+, |Exec failed, error: \\d+ \\()([^)]*).*");

    private static final Pattern FIRST_LINE_WITH_CR = Pattern.compile("#![^\\n]*\\r\\n");
    /** The longest shebang line that Linux reads. */
    private static final int FIRST_LINE_BYTES_MAX = 256;

    private final List<String> commandLine;
    private final Map<String, String> variables;
    private final CallerState caller = CallerState.ofThisProcess();
    private final Optional<GnuEnvCommandWrapper> env = GnuEnvCommandWrapper.find();

    public ExternalCommand(List<String> commandLine, Invocation invocation) {
        this.commandLine = List.copyOf(commandLine);
        this.variables =
                invocation.globalOptions().variablesForChildren(invocation.context(), invocation.environment());
    }

    /**
     * Returns the command after the delimiter. The delimiter is required, so that a stray argument is never executed.
     *
     * @param parsed the trailing parameters of {@code spec}
     * @return empty if there are none, or if they are not exactly the arguments after the delimiter
     */
    public static Optional<List<String>> afterDelimiter(CommandSpec spec, List<String> parsed) {
        List<String> program = parsed.indexOf(DELIMITER) == 0 ? parsed.subList(1, parsed.size()) : parsed;
        List<String> typed = spec.root().commandLine().getParseResult().originalArgs();
        boolean followsDelimiter = !program.isEmpty()
                && typed.get(typed.size() - program.size() - 1).equals(DELIMITER);
        return followsDelimiter ? Optional.of(program) : Optional.empty();
    }

    /** Returns the arguments before the delimiter, which may be raftkvctl's own options. */
    public static List<String> beforeDelimiter(List<String> arguments) {
        int delimiter = arguments.indexOf(DELIMITER);
        return delimiter < 0 ? arguments : arguments.subList(0, delimiter);
    }

    /** Returns the program name as the user specified it. */
    public String name() {
        return commandLine.get(0);
    }

    /**
     * Starts the command with the caller's environment, signal state and standard streams.
     *
     * @param wrapper a command line that executes its further arguments; may be empty
     * @param added variables to set in addition to the caller's
     * @throws CtlException if the command cannot be started
     */
    public Process start(List<String> wrapper, Map<String, String> added) {
        Path program = program();
        ProcessBuilder builder = new ProcessBuilder().inheritIO();
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> !caller.environment().containsKey(name));
        caller.environment().forEach((name, value) -> {
            if (!value.equals(environment.get(name))) { // an inherited value keeps bytes that are not UTF-8
                environment.put(name, value);
            }
        });
        environment.putAll(variables);
        environment.putAll(added);

        List<String> line = new ArrayList<>(wrapper);
        env.ifPresent(found -> line.addAll(found.wrap(program, caller, environment)));
        line.add(program.toString());
        line.addAll(commandLine.subList(1, commandLine.size()));
        try {
            return builder.command(line).start();
        } catch (IOException e) {
            throw startFailure(e);
        }
    }

    /**
     * Resolves the executable, so that callers can fail early.
     *
     * @throws CtlException if there is no usable executable
     */
    public Path program() {
        List<Path> candidates = name().contains("/")
                ? List.of(Path.of(name()))
                : ExecutableSearch.candidates(name(), ExecutableSearch.searchPath());
        Path program = ExecutableSearch.executable(candidates).orElseThrow(() -> {
            boolean exists = !name().isEmpty() && candidates.stream().anyMatch(Files::exists);
            IOException problem = new IOException(exists ? "Permission denied" : "No such file or directory");
            if (exists) {
                return startFailure(problem, "make sure that it is an executable file: chmod +x");
            }
            return name().contains("/") || name().contains(" ")
                    ? startFailure(problem)
                    : startFailure(problem, "specify the full path; PATH is " + ExecutableSearch.searchPath());
        });
        if (isScriptWithCrLf(program)) {
            throw startFailure(
                    new IOException("its first line ends with CR LF, as on Windows"),
                    "remove the carriage returns: sed -i 's/\\r$//' FILE");
        }
        return program;
    }

    /**
     * Detects a shebang line that ends in CR LF. The kernel would include the CR in the interpreter's name and report
     * only "not found".
     */
    private static boolean isScriptWithCrLf(Path program) {
        try (InputStream in = Files.newInputStream(program)) {
            return FIRST_LINE_WITH_CR
                    .matcher(new String(in.readNBytes(FIRST_LINE_BYTES_MAX), StandardCharsets.ISO_8859_1))
                    .lookingAt();
        } catch (IOException unreadable) {
            return false;
        }
    }

    private CtlException startFailure(IOException problem) {
        return startFailure(problem, "the command is not run in a shell; to use a shell: -- sh -c 'COMMAND'");
    }

    private CtlException startFailure(IOException problem, String remedy) {
        Throwable cause = problem.getCause() == null ? problem : problem.getCause();
        String reason = SYSTEM_ERROR.matcher(String.valueOf(cause.getMessage())).replaceFirst("$1");
        return new CtlException(ExitCode.USAGE, "cannot run " + name() + ": " + reason, remedy, problem);
    }
}
