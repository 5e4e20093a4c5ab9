package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.host.LiveProcessState;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A disposable cluster of agents on this machine, stored in one directory. Methods may be called from any thread;
 * changes are serialized.
 */
final class Playground {
    /** An agent that has not exited within this time is killed, which is safe because its data is durable. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final Path directory;
    private final PlaygroundSpec plan;
    private volatile boolean closing;

    private Playground(Path directory, PlaygroundSpec plan) {
        this.directory = directory;
        this.plan = plan;
    }

    /**
     * Creates a playground's files without starting any node.
     *
     * @param directory a nonexistent or empty directory
     * @throws CtlException if the directory is not empty
     */
    static Playground create(Path directory, String name, Path agent, int nodes) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Files.createDirectories(absolute);
        if (!isEmpty(absolute)) {
            throw CtlException.refused(absolute + " is not empty: choose another directory with --dir");
        }
        PlaygroundSpec plan = PlaygroundSpec.of(name, agent, nodes);
        plan.write(planFile(absolute));
        Playground playground = new Playground(absolute, plan);
        for (PlaygroundNode node : plan.nodes()) {
            playground.filesOf(node).create(node, plan);
        }
        return playground;
    }

    /** Returns the playground in the directory, or empty if there is none. */
    static Optional<Playground> find(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        return PlaygroundSpec.read(planFile(absolute)).map(plan -> new Playground(absolute, plan));
    }

    /**
     * Finds the playground that an inventory node belongs to, so that operations can start and stop the node like a
     * service.
     *
     * @param dataDirectory the node's data directory, as given in its context
     * @return the playground, or empty if the node is not part of one
     */
    public static Optional<Playground> findByDataDirectory(Path dataDirectory) throws IOException {
        Path nodeDirectory = dataDirectory.toAbsolutePath().normalize().getParent();
        return nodeDirectory == null || nodeDirectory.getParent() == null
                ? Optional.empty()
                : find(nodeDirectory.getParent());
    }

    public Path directory() {
        return directory;
    }

    public String name() {
        return plan.name();
    }

    List<PlaygroundNode> nodes() {
        return plan.nodes();
    }

    /** @throws CtlException if there is no such node; the message lists the existing nodes */
    PlaygroundNode node(String id) {
        return plan.node(id)
                .orElseThrow(() -> CtlException.refused("this playground has no " + id + ", only "
                        + String.join(
                                ", ",
                                plan.nodes().stream().map(PlaygroundNode::id).toList())));
    }

    /** Returns the given nodes, or all nodes if there are no IDs. */
    List<PlaygroundNode> select(List<String> ids) {
        return ids.isEmpty() ? nodes() : ids.stream().map(this::node).toList();
    }

    public List<PlaygroundNodeStatus> nodeStatuses() throws IOException {
        List<PlaygroundNodeStatus> views = new ArrayList<>();
        for (PlaygroundNode node : plan.nodes()) {
            NodeDirectory files = filesOf(node);
            views.add(new PlaygroundNodeStatus(
                    node.id(),
                    stateOf(node),
                    files.contextOf(node).endpoints().get(0),
                    processOf(node).pid().orElse(null),
                    files.data().toString(),
                    files.log().toString()));
        }
        return views;
    }

    PlaygroundNodeState stateOf(PlaygroundNode node) throws IOException {
        return processOf(node)
                .state()
                .map(state ->
                        state == LiveProcessState.RUNNING ? PlaygroundNodeState.RUNNING : PlaygroundNodeState.PAUSED)
                .orElse(PlaygroundNodeState.DOWN);
    }

    /** Starts the node's process unless it is already running. Like systemd, it first completes a pending stop. */
    synchronized void start(PlaygroundNode node) throws IOException {
        if (closing) {
            throw CtlException.refused("interrupted: " + node.id() + " was not started");
        }
        if (filesOf(node).isStopping()) {
            stop(List.of(node));
        }
        if (stateOf(node) == PlaygroundNodeState.DOWN) {
            filesOf(node).startGuard().ifPresent(guard -> {
                throw guard.refusal(node.id());
            });
            processOf(node).start(binaryOf(node));
        }
    }

    /** Starts the bootstrap node of a playground that has never run. */
    void bootstrap() throws IOException {
        PlaygroundNode first = nodes().get(0);
        processOf(first).bootstrap(binaryOf(first));
    }

    /** Returns the node's own binary if it was upgraded, and the playground's binary otherwise. */
    Path binaryOf(PlaygroundNode node) throws IOException {
        return filesOf(node).binary().orElse(Path.of(plan.agent()));
    }

    /** Kills a node with SIGKILL to simulate a crash. */
    synchronized void kill(PlaygroundNode node) throws IOException {
        AgentProcess process = processOf(node);
        process.kill();
        process.awaitExit(KILL_TIMEOUT);
    }

    synchronized void pause(PlaygroundNode node) throws IOException {
        processOf(node).pause();
    }

    synchronized void resume(PlaygroundNode node) throws IOException {
        processOf(node).resume();
    }

    /** Stops the nodes gracefully and concurrently, killing any that do not exit in time. */
    synchronized void stop(List<PlaygroundNode> nodes) throws IOException {
        for (PlaygroundNode node : nodes) {
            processOf(node).terminate();
        }
        for (PlaygroundNode node : nodes) {
            if (!processOf(node).awaitExit(STOP_TIMEOUT)) {
                kill(node);
            }
        }
    }

    /** Kills all nodes and deletes all files. No node can be started afterward. */
    synchronized void remove() throws IOException {
        closing = true;
        for (PlaygroundNode node : plan.nodes()) {
            processOf(node).kill();
        }
        for (PlaygroundNode node : plan.nodes()) {
            kill(node);
        }
        for (PlaygroundNode node : plan.nodes()) {
            new LocalDisk().deleteTree(filesOf(node).path());
        }
        Files.deleteIfExists(planFile(directory));
        if (Files.isDirectory(directory) && isEmpty(directory)) {
            Files.delete(directory);
        }
    }

    boolean hasTls() {
        return plan.nodes().stream().map(this::filesOf).anyMatch(NodeDirectory::hasTls);
    }

    /** Returns whether the playground is being removed, possibly by another thread. */
    boolean isClosing() {
        return closing;
    }

    NodeDirectory filesOf(PlaygroundNode node) {
        return new NodeDirectory(directory.resolve(node.id()));
    }

    private AgentProcess processOf(PlaygroundNode node) {
        return new AgentProcess(filesOf(node));
    }

    private static Path planFile(Path directory) {
        return directory.resolve("playground.json");
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }
}
