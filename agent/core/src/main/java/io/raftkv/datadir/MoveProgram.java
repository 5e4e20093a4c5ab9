package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A standalone program that executes one move. It needs only this package's dependencies, so that {@code raftkvctl} can
 * copy it to a host whose agent does not include it.
 */
public final class MoveProgram {
    private static final int ARGUMENTS_MIN = 3;

    private MoveProgram() {}

    /** Builds the arguments for {@link #run}. */
    public static List<String> arguments(DataMove move, DataLocation location) {
        List<String> arguments =
                List.of(move.name(), location.operation(), location.data().toString());
        return location.aside()
                .map(aside -> List.of(arguments.get(0), arguments.get(1), arguments.get(2), aside.toString()))
                .orElse(arguments);
    }

    public static void main(String[] arguments) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(List.of(arguments), out, err).value());
    }

    /**
     * @param arguments the move, the operation ID, the data directory and, if there was previous data, its destination
     * @param out receives the path of any preserved data that an agent had written
     */
    public static AgentExitCode run(List<String> arguments, PrintWriter out, PrintWriter err) {
        if (arguments.size() < ARGUMENTS_MIN) {
            err.println("raftkv-agent: this command is for internal use by raftkvctl");
            return AgentExitCode.USAGE;
        }
        Optional<Path> aside =
                arguments.stream().skip(ARGUMENTS_MIN).findFirst().map(Path::of);
        DataLocation location = new DataLocation(Path.of(arguments.get(2)), aside, arguments.get(1));
        try {
            LocalDataMover.of(LocalDataMover.FILES)
                    .move(DataMove.valueOf(arguments.get(0)), location)
                    .ifPresent(out::println);
            return AgentExitCode.OK;
        } catch (OfflineException e) {
            err.println("raftkv-agent: " + e.getMessage());
            e.remedy().ifPresent(remedy -> err.println("  try: " + remedy));
            return e.exitCode();
        } catch (IOException e) {
            err.println("raftkv-agent: " + ErrorMessages.of(e));
            return AgentExitCode.FAILURE;
        }
    }
}
