package io.raftkv.ctl.feature.playground;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.playground.PlaygroundCommand.PlaygroundKillCommand;
import io.raftkv.ctl.feature.playground.PlaygroundCommand.PlaygroundListCommand;
import io.raftkv.ctl.feature.playground.PlaygroundCommand.PlaygroundPauseCommand;
import io.raftkv.ctl.feature.playground.PlaygroundCommand.PlaygroundResumeCommand;
import io.raftkv.ctl.feature.playground.PlaygroundCommand.PlaygroundStopCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl playground} subcommands. */
@Command(
        name = "playground",
        description = "Run a disposable cluster on this machine for testing and practice.",
        subcommands = {
            PlaygroundStartCommand.class,
            PlaygroundStopCommand.class,
            PlaygroundKillCommand.class,
            PlaygroundPauseCommand.class,
            PlaygroundResumeCommand.class,
            PlaygroundListCommand.class,
            PlaygroundTrafficCommand.class
        })
public final class PlaygroundCommand extends GroupCommand {
    @Command(
            name = "list",
            description = "List a playground's nodes and their state ('-o wide' adds data and log paths).",
            footer = {"raftkvctl playground list -o wide"})
    static final class PlaygroundListCommand extends CtlCommand {
        @Mixin
        private PlaygroundSelectionOptions location;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            invocation.print(PlaygroundStatusFormatter.of(location.require(invocation.environment())));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "stop",
            description = {
                "Stop a playground and remove its processes, files and context.",
                "With --keep or a list of nodes, the nodes are stopped gracefully and nothing is"
                        + " removed, so you can start them again."
            },
            footer = {"raftkvctl playground stop", "raftkvctl playground stop --keep", "raftkvctl playground stop node2"
            })
    static final class PlaygroundStopCommand extends CtlCommand {
        @Mixin
        private PlaygroundSelectionOptions location;

        @Option(names = "--keep", description = "Keep the files so that you can start the playground again.")
        private boolean keep;

        @Parameters(paramLabel = "NODE", arity = "0..*", description = "Stop only these nodes.")
        private List<String> only = List.of();

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Map<String, String> environment = invocation.environment();
            if (keep || !only.isEmpty()) {
                Playground playground = location.require(environment);
                List<PlaygroundNode> nodes = playground.select(only);
                playground.stop(nodes);
                nodes.forEach(node -> invocation.success(node.id() + " was stopped"));
                return ExitCode.OK;
            }
            Optional<Playground> existing = location.find(environment);
            if (existing.isPresent()) {
                PlaygroundContextUpdater.remove(existing.get(), invocation.contextStore());
                existing.get().remove();
            }
            location.unregister(environment);
            invocation.success(existing.map(removed -> "playground '" + removed.name() + "' was removed")
                    .orElseGet(() -> "there is no playground '" + location.name() + "': nothing to stop"));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "kill",
            description = "Kill nodes with SIGKILL to simulate a crash.",
            footer = {"raftkvctl playground kill node2"})
    static final class PlaygroundKillCommand extends NodeSignalCommand {
        @Override
        String signal(Playground playground, PlaygroundNode node) throws IOException {
            playground.kill(node);
            return "was killed";
        }
    }

    @Command(
            name = "pause",
            description = "Pause nodes with SIGSTOP, so that they stay connected but do not respond.",
            footer = {"raftkvctl playground pause node2"})
    static final class PlaygroundPauseCommand extends NodeSignalCommand {
        @Override
        String signal(Playground playground, PlaygroundNode node) throws IOException {
            playground.pause(node);
            return "was paused";
        }
    }

    @Command(
            name = "resume",
            description = "Resume paused nodes.",
            footer = {"raftkvctl playground resume node2"})
    static final class PlaygroundResumeCommand extends NodeSignalCommand {
        @Override
        String signal(Playground playground, PlaygroundNode node) throws IOException {
            playground.resume(node);
            return "was resumed";
        }
    }

    /** The base class for commands that send a signal to playground nodes. */
    abstract static class NodeSignalCommand extends CtlCommand {
        @Mixin
        private PlaygroundSelectionOptions location;

        @Parameters(paramLabel = "NODE", arity = "1..*", description = "IDs of playground nodes.")
        private List<String> ids;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Playground playground = location.require(invocation.environment());
            for (PlaygroundNode node : playground.select(ids)) {
                if (playground.stateOf(node) == PlaygroundNodeState.DOWN) {
                    throw CtlException.refused(
                            node.id() + " is not running",
                            command("raftkvctl playground start %s --name %s", node.id(), playground.name()));
                }
                invocation.success(node.id() + " " + signal(playground, node));
            }
            return ExitCode.OK;
        }

        /** @return a description of the action, such as "was killed" */
        abstract String signal(Playground playground, PlaygroundNode node) throws IOException;
    }
}
