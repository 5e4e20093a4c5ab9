package io.raftkv.ctl.feature.playground;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.LearnedClusterIds;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl playground start}, which creates a playground or starts its stopped nodes. */
@Command(
        name = "start",
        description = {
            "Start a new playground, or the stopped nodes of an existing playground.",
            "Waits until every started node is ready. For a new playground, also waits until every"
                    + " node is a voter."
        },
        footer = {
            "raftkvctl playground start",
            "raftkvctl playground start --name demo --nodes 5 --access secured",
            "raftkvctl playground start --consul",
            "raftkvctl playground start --etcd",
            "raftkvctl playground start node2"
        })
final class PlaygroundStartCommand extends CtlCommand {
    private static final int NODES_DEFAULT = 3;
    private static final int NODES_MAX = 9;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

    @Mixin
    private PlaygroundSelectionOptions location;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "Number of nodes in a new playground, 1 to " + NODES_MAX + " (default: " + NODES_DEFAULT + ").")
    private Integer nodes;

    @Option(
            names = "--access",
            paramLabel = "MODE",
            description = "Access mode of a new playground: 'secured' (TLS and authentication) or 'unsecured'"
                    + " (default: 'unsecured').")
    private InitialAccess access;

    @Option(names = "--consul", description = "Enable the Consul API, and print the settings for a Consul client.")
    private boolean consul;

    @Option(
            names = "--etcd",
            description = "Enable the etcd API in a new playground, and print the settings for etcdctl.")
    private boolean etcd;

    @Parameters(paramLabel = "NODE", arity = "0..*", description = "Start only these nodes of an existing playground.")
    private List<String> only = List.of();

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Map<String, String> environment = invocation.environment();
        boolean isNew = only.isEmpty() && location.find(environment).isEmpty();
        Playground playground = isNew ? startNew(invocation) : location.require(environment);
        if (!isNew) {
            startExisting(playground, invocation);
        }
        invocation.print(PlaygroundStatusFormatter.of(
                playground,
                consul ? PlaygroundConsulAccess.enable(playground, invocation) : null,
                etcd ? PlaygroundEtcdAccess.enable(playground, invocation) : null));
        return ExitCode.OK;
    }

    private Playground startNew(Invocation invocation) throws IOException {
        int count = nodes == null ? NODES_DEFAULT : nodes;
        if (count < 1 || count > NODES_MAX) {
            throw CtlException.usage("--nodes must be between 1 and " + NODES_MAX + ", not " + count);
        }
        Map<String, String> environment = invocation.environment();
        PlaygroundContextUpdater.requireNameAvailable(location.name(), invocation.contextStore());
        Path agent = AgentBinaryLocator.find(environment);
        Playground playground = Playground.create(location.directory(environment), location.name(), agent, count);
        try (InterruptHook ignored = InterruptHook.run(() -> discard(playground, environment))) {
            location.register(environment);
            invocation.output().verbose("its files are in " + playground.directory());
            SecuredPlaygroundSetup securedSetup = new SecuredPlaygroundSetup(invocation, playground);
            if (access != null && access.isSecured()) {
                securedSetup.prepare();
            }
            if (etcd) {
                PlaygroundEtcdAccess.prepare(playground);
            }
            playground.bootstrap();
            startAndAwait(playground, playground.nodes(), invocation)
                    .awaitAllVoting(playground.nodes().get(0));
            LearnedClusterIds.of(environment).forget(playground.name()); // that of an earlier playground
            PlaygroundContextUpdater.add(playground, invocation);
            if (access != null && access.isSecured()) {
                logIn(securedSetup);
            }
        } catch (IOException | RuntimeException e) {
            discard(playground, environment);
            throw e;
        }
        invocation.success("playground '" + playground.name()
                + "' is running; to use it with any command, add --context " + playground.name());
        return playground;
    }

    /** Removes a playground whose startup did not complete because an agent failed or the user pressed Ctrl-C. */
    private void discard(Playground playground, Map<String, String> environment) {
        try {
            playground.remove();
            location.unregister(environment);
        } catch (IOException e) {
            System.err.println("cannot remove all of " + playground.directory() + ": " + ErrorMessages.of(e));
        }
    }

    private static void logIn(SecuredPlaygroundSetup securedSetup) throws IOException {
        try {
            securedSetup.logIn();
        } catch (IOException | RuntimeException e) {
            PlaygroundContextUpdater.remove(
                    securedSetup.playground(), securedSetup.invocation().contextStore());
            throw e;
        }
    }

    private void startExisting(Playground playground, Invocation invocation) throws IOException {
        if (access != null && playground.hasTls() != access.isSecured()) {
            throw conflict(playground, "is not " + access);
        }
        if (nodes != null && nodes != playground.nodes().size()) {
            throw conflict(playground, "has " + playground.nodes().size() + " nodes");
        }
        List<PlaygroundNode> selected = playground.select(only);
        try {
            startAndAwait(playground, selected, invocation);
        } finally {
            // A fenced node never becomes ready, and replacing the node requires its inventory entry.
            PlaygroundContextUpdater.add(playground, invocation);
        }
    }

    private static CtlException conflict(Playground playground, String difference) {
        return CtlException.refused(
                "playground '" + playground.name() + "' already exists and " + difference,
                command("raftkvctl playground stop --name %s", playground.name()) + ", or choose another --name");
    }

    private static ReadinessWaiter startAndAwait(
            Playground playground, List<PlaygroundNode> selected, Invocation invocation) throws IOException {
        for (PlaygroundNode node : selected) {
            playground.start(node);
        }
        ReadinessWaiter readiness =
                new ReadinessWaiter(playground, invocation.explicitTimeout().orElse(READY_TIMEOUT));
        for (PlaygroundNode node : selected) {
            readiness.await(node);
        }
        return readiness;
    }
}
