package io.raftkv.offline;

import io.raftkv.datadir.MoveProgram;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements the hidden {@code raftkv-agent offline move} command, which moves a data directory as one step of a
 * {@code raftkvctl} operation.
 */
@Command(name = "move", hidden = true, description = "Move a data directory on behalf of raftkvctl.")
final class MoveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Parameters
    private List<String> arguments = List.of();

    @Override
    public Integer call() {
        return MoveProgram.run(
                        arguments,
                        command.commandLine().getOut(),
                        command.commandLine().getErr())
                .value();
    }
}
