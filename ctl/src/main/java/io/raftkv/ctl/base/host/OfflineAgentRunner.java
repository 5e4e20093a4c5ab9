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
import java.util.function.LongConsumer;

/** Runs {@code raftkv-agent offline} commands on one machine and maps their exit codes to raftkvctl's. */
public final class OfflineAgentRunner {
    private static final String MESSAGE_PREFIX = "raftkv-agent: ";
    private static final String REMEDY_PREFIX = "  try: ";

    /** A JSON line can contain a whole value of 64 MiB, and an escape takes up to six bytes per byte. */
    private static final int LINE_BYTES_MAX = 400 << 20;

    private final Host host;
    private final String program;
    private final boolean asRoot;
    private final List<String> prefix;
    private final boolean exitWithParent;

    /** @param program the binary's path, or its name if it is on the host's PATH */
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

    /** Returns a copy whose commands exit when this process exits or is killed. */
    public OfflineAgentRunner exitWithParent() {
        return new OfflineAgentRunner(host, program, asRoot, prefix, true);
    }

    /**
     * Returns a copy that runs as the data directory's owner, so that the agent can later replace the files that a
     * command writes.
     */
    public OfflineAgentRunner asOwnerOf(String directory) {
        List<String> asOwner = List.of("sh", "-c", ShellScript.load("run-as-owner.sh"), program, directory);
        return new OfflineAgentRunner(host, program, asRoot, asOwner, exitWithParent);
    }

    /**
     * Runs a command to completion with no timeout, because reading a large directory can take arbitrarily long.
     *
     * @param lines receives the output as it arrives
     * @throws CtlException with the agent's reason and remedy if there is no result
     */
    public OfflineRunResult run(List<String> arguments, Consumer<String> lines) {
        return run(command(arguments), lines);
    }

    /** Runs a command that reads standard input, and therefore cannot {@link #exitWithParent}. */
    public OfflineRunResult run(List<String> arguments, CommandInput input, Consumer<String> lines) {
        return run(command(arguments).withInput(input), lines);
    }

    OfflineRunResult run(HostCommand command, Consumer<String> lines) {
        boolean[] hasOutput = {false};
        CommandOutcome outcome = host.stream(command, LINE_BYTES_MAX, line -> {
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
     * Runs a command that produces binary output.
     *
     * @param output may have received partial output on failure
     * @throws CtlException with the agent's reason and remedy if the command fails
     */
    public void pipe(List<String> arguments, OutputStream output) {
        CommandOutcome outcome = host.pipe(command(arguments), output);
        if (!outcome.isSuccess()) {
            throw failure(exitCode(outcome.exitStatus()), errors(outcome));
        }
    }

    /**
     * Launches a command that waits for a start signal, so that the agent's half-second startup overlaps with writing
     * its input data.
     *
     * @param arguments the arguments of a command that supports {@code --when-told}, excluding that option
     * @param progress receives the index that a replay has reached
     */
    public PrestartedCommand prepare(List<String> arguments, LongConsumer progress) {
        return new PrestartedCommand(this, arguments, progress);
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
                .orElse(ExitCode.FAILURE); // for example, a shell's exit status
    }

    /** Maps an exit code by meaning, because the two programs use some numbers differently. */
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

    /** Converts the failure of a move that ran in this process. */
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

    /** Prefixes the reason with the host's name, because several hosts may be involved. */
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
