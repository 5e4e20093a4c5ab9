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
 * One move as a program of its own. It needs nothing but the packages that this one uses, so that {@code raftkvctl} can
 * also bring it to a machine whose agent does not know it.
 */
public final class MoveProgram {
    private static final int ARGUMENTS_MIN = 3;

    private MoveProgram() {}

    /** What {@link #run} understands. */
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
     * @param arguments the move, the id of its operation, the data directory, and where the data from before goes, if there
     *     was any
     * @param out gets the path of data that is kept, if an agent had written any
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
