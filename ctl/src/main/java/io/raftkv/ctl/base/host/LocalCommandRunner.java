package io.raftkv.ctl.base.host;

import io.raftkv.ctl.base.output.HumanDuration;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Runs commands on this machine.
 *
 * @param node the name used in messages
 */
record LocalCommandRunner(String node) implements CommandRunner {

    @Override
    public CommandExit run(HostCommand command, OutputStream output) {
        Optional<CommandExit> exit;
        try {
            exit = ChildProcess.run(ShellWrapper.wrap(command), command.input(), output, command.timeout());
        } catch (IOException e) {
            throw new HostException(
                    HostProblem.COMMAND_NOT_FOUND, node + ": cannot start " + command.describe(), e.getMessage(), e);
        }
        return exit.orElseThrow(() -> new HostException(
                HostProblem.HOST_TIMEOUT,
                node + ": timed out after " + HumanDuration.format(command.timeout()) + ": " + command.describe()
                        + "; the command was stopped, unless it runs as root",
                "check what it did before you retry"));
    }
}
