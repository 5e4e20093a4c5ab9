package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import java.util.List;
import java.util.Optional;

/**
 * Builds the commands that {@code recover quorum} suggests when a backup is the better or the only source of data.
 *
 * @param unreachable the nodes whose hosts are unreachable, which a restore must exclude
 * @param repository the {@code --repo} argument, if a repository is selected
 */
public record RestoreAdvice(Context context, List<String> unreachable, Optional<String> repository) {
    public static RestoreAdvice of(Invocation invocation, List<String> unreachable, RepositoryOption option) {
        Optional<String> argument;
        try {
            NamedRepository location = option.location(invocation);
            argument = Optional.of(
                    invocation.contextStore().repositories().contains(location)
                            ? location.name()
                            : location.address().text());
        } catch (CtlException notSelected) {
            argument = Optional.empty();
        }
        return new RestoreAdvice(invocation.context(), unreachable, argument);
    }

    /** Returns the commands that preview and run a restore, or the runbook if no host is left to restore to. */
    public String commands(String backup) {
        if (unreachable.size() == context.nodes().size()) {
            return "raftkvctl runbook show total-loss";
        }
        return commandLine("plan", backup) + "; then: " + commandLine("run", backup);
    }

    private String commandLine(String verb, String backup) {
        return command(
                        "raftkvctl restore %s %s --context %s --repo %s",
                        verb, backup, context.name(), repository.orElse("REPO"))
                + without(unreachable);
    }

    /** Returns the option that excludes the nodes, with a leading space, or nothing if there are none. */
    static String without(List<String> nodes) {
        return nodes.isEmpty() ? "" : command(" --without %s", String.join(",", nodes));
    }
}
