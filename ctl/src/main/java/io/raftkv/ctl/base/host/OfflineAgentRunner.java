package io.raftkv.ctl.base.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.OfflineException;
import io.raftkv.ctl.base.output.CtlException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code raftkv-agent offline …} on one machine. Its exit codes become those of raftkvctl. */
public final class OfflineAgentRunner {
    private static final String MESSAGE_PREFIX = "raftkv-agent: ";
    private static final String REMEDY_PREFIX = "  try: ";

    /** By number: in a container the account need not have a name. Who is not root can only be the owner already. */
    private static final String AS_OWNER = """
            directory=$1; shift
            [ "$(id -u)" = 0 ] && [ -e "$directory" ] || exec "$@"
            exec setpriv --reuid="$(stat -L -c %u -- "$directory")" --regid="$(stat -L -c %g -- "$directory")" \\
                --clear-groups -- "$@"
            """;

    private final Host host;
    private final String program;
    private final boolean asRoot;
    private final List<String> prefix;
    private final boolean exitWithParent;

    /** @param program its path, or its name where the host's PATH has it */
    public OfflineAgentRunner(Host host, String program, boolean asRoot) {
        this(host, program, asRoot, List.of(), false);
    }

    private OfflineAgentRunner(Host host, String program, boolean asRoot, List<String> prefix, boolean exitWithParent) {
        this.host = host;
        this.program = program;
        this.asRoot = asRoot;
        this.prefix = List.copyOf(prefix);
        this.exitWithParent = exitWithParent;
    }

    /** The same, with commands that end when this process does, also when it is killed. */
    public OfflineAgentRunner exitWithParent() {
        return new OfflineAgentRunner(host, program, asRoot, prefix, true);
    }

    /** The same program as the user whom a data directory belongs to: what it writes there, the agent must replace. */
    public OfflineAgentRunner asOwnerOf(String directory) {
        List<String> asOwner = List.of("sh", "-c", AS_OWNER, program, directory);
        return new OfflineAgentRunner(host, program, asRoot, asOwner, exitWithParent);
    }

    /**
     * Runs one command to its end; reading every byte of a large directory takes as long as it takes.
     *
     * @param lines hears its result as it comes
     * @throws CtlException if there is no result, with the agent's reason and remedy
     */
    public OfflineRunResult run(List<String> arguments, Consumer<String> lines) {
        return run(command(arguments), lines);
    }

    OfflineRunResult run(HostCommand command, Consumer<String> lines) {
        boolean[] hasOutput = {false};
        CommandOutcome outcome = host.stream(command, line -> {
            hasOutput[0] = true;
            lines.accept(line);
        });
        ExitCode exitCode = exitCode(outcome.exitStatus());
        List<String> errors = errors(outcome);
        if (exitCode != ExitCode.OK && !hasOutput[0]) {
            throw failure(exitCode, errors);
        }
        return new OfflineRunResult(
                exitCode, errors.stream().map(OfflineAgentRunner::stripPrefix).toList());
    }

    /**
     * Runs one whose result is bytes.
     *
     * @param output may have received some of them when this fails
     * @throws CtlException if it did not succeed, with the agent's reason and remedy
     */
    public void pipe(List<String> arguments, OutputStream output) {
        CommandOutcome outcome = host.pipe(command(arguments), output);
        if (!outcome.isSuccess()) {
            throw failure(exitCode(outcome.exitStatus()), errors(outcome));
        }
    }

    /**
     * Starts a command that waits for a signal to begin. So the half second that the program needs to start passes while the
     * data that it will read is still being written.
     *
     * @param arguments of a command that knows {@code --when-told}, without it
     */
    public PrestartedCommand prepare(List<String> arguments) {
        return new PrestartedCommand(this, arguments);
    }

    HostCommand command(List<String> arguments) {
        List<String> command = new ArrayList<>(prefix);
        command.add(program);
        command.addAll(exitWithParent ? List.of("--throwaway", "offline") : List.of("offline"));
        command.addAll(arguments);
        CommandInput input = exitWithParent ? CommandInput.HELD_OPEN : CommandInput.EMPTY;
        return new HostCommand(command, asRoot, input, HostCommand.NO_LIMIT);
    }

    private static List<String> errors(CommandOutcome outcome) {
        return outcome.errors().lines().filter(line -> !line.isBlank()).toList();
    }

    private static ExitCode exitCode(int status) {
        return Arrays.stream(AgentExitCode.values())
                .filter(code -> code.value() == status)
                .findFirst()
                .map(OfflineAgentRunner::translate)
                .orElse(ExitCode.FAILURE); // of a shell, for example
    }

    /** By meaning: the same number can mean something else here. */
    private static ExitCode translate(AgentExitCode code) {
        return switch (code) {
            case OK -> ExitCode.OK;
            case USAGE -> ExitCode.USAGE;
            case NOT_FOUND -> ExitCode.NOT_FOUND;
            case REFUSED -> ExitCode.REFUSED;
            case IN_USE -> ExitCode.LOCKED;
            case DEGRADED -> ExitCode.UNHEALTHY;
            case DAMAGED -> ExitCode.DAMAGED;
            case ROLLED_BACK -> ExitCode.ROLLED_BACK;
            case CONFIRMATION_NEEDED -> ExitCode.CONFIRMATION_NEEDED;
            case INTERRUPTED -> ExitCode.INTERRUPTED;
            case FAILURE, DIFFERENT, FATAL, HUNG, TERMINAL_CLOSED, ABANDONED, TERMINATED -> ExitCode.FAILURE;
        };
    }

    /** Of a move that this process has tried itself. */
    static CtlException failure(OfflineException e) {
        return new CtlException(
                translate(e.exitCode()), e.getMessage(), e.remedy().orElse(null), e);
    }

    private CtlException failure(ExitCode exitCode, List<String> errors) {
        Optional<CtlException> structured = errors.stream()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .flatMap(line -> structured(exitCode, line));
        if (structured.isPresent()) {
            return structured.get();
        }
        String reason = errors.stream()
                .filter(line -> line.startsWith(MESSAGE_PREFIX))
                .findFirst()
                .map(OfflineAgentRunner::stripPrefix)
                .orElse(program + " offline exited with code " + exitCode.value()
                        + (errors.isEmpty() ? "" : ": " + errors.get(0)));
        String remedy = errors.stream()
                .filter(line -> line.startsWith(REMEDY_PREFIX))
                .findFirst()
                .map(line -> line.substring(REMEDY_PREFIX.length()))
                .orElse(null);
        return new CtlException(exitCode, withHostName(reason), remedy);
    }

    /** Names the host that has the problem, because several may have been asked. */
    private String withHostName(String reason) {
        return host.node().equals(Host.THIS_MACHINE) ? reason : host.node() + ": " + reason;
    }

    private Optional<CtlException> structured(ExitCode exitCode, String line) {
        try {
            JsonNode error = Json.mapper().readTree(line);
            return Optional.of(new CtlException(
                    exitCode,
                    withHostName(error.path("error").asText()),
                    error.path("remedy").asText(null)));
        } catch (JsonProcessingException notJson) {
            return Optional.empty();
        }
    }

    private static String stripPrefix(String line) {
        return line.startsWith(MESSAGE_PREFIX) ? line.substring(MESSAGE_PREFIX.length()) : line;
    }
}
