package io.raftkv.ctl.feature.playground;

import io.raftkv.ctl.base.host.LiveProcessState;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A cluster of agents on this machine, in one directory. Calls may come from any thread; they exclude each other. */
final class Playground {
    /** An agent that has not ended by then is killed: its data is durable in any case. */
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
     * Plans a new one; nothing runs yet.
     *
     * @param directory absent or empty
     * @throws PlaygroundException when the directory is not empty
     */
    static Playground create(Path directory, String name, Path agent, int nodes) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Files.createDirectories(absolute);
        if (!isEmpty(absolute)) {
            throw new PlaygroundException(absolute + " is not empty: choose another directory with --dir");
        }
        PlaygroundSpec plan = PlaygroundSpec.of(name, agent, nodes);
        plan.write(planFile(absolute));
        Playground playground = new Playground(absolute, plan);
        for (PlaygroundNode node : plan.nodes()) {
            playground.filesOf(node).create(node, plan);
        }
        return playground;
    }

    /** @return empty when there is no playground in that directory */
    static Optional<Playground> find(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        return PlaygroundSpec.read(planFile(absolute)).map(plan -> new Playground(absolute, plan));
    }

    /**
     * The playground that a node of an inventory belongs to, so that a procedure can start and stop it as it would a
     * service.
     *
     * @param dataDirectory of the node, as its context names it
     * @return empty for a node that is no playground's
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

    /** @throws PlaygroundException when there is no such node, naming those that there are */
    PlaygroundNode node(String id) {
        return plan.node(id)
                .orElseThrow(() -> new PlaygroundException("this playground has no " + id + ", only "
                        + String.join(
                                ", ",
                                plan.nodes().stream().map(PlaygroundNode::id).toList())));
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

    /** Starts the process of a node that is down; does nothing for one that runs. */
    synchronized void start(PlaygroundNode node) throws IOException {
        if (closing) {
            throw new PlaygroundException("interrupted: " + node.id() + " was not started");
        }
        if (stateOf(node) == PlaygroundNodeState.DOWN) {
            processOf(node).start(binaryOf(node));
        }
    }

    /** Its own, once it was upgraded; else that of all. */
    Path binaryOf(PlaygroundNode node) throws IOException {
        return filesOf(node).binary().orElse(Path.of(plan.agent()));
    }

    /** Kills a node as a power cut would: it gets no time to do anything. */
    synchronized void kill(PlaygroundNode node) throws IOException, InterruptedException {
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

    /** Stops these nodes together, gracefully; one that does not end in time is killed. */
    synchronized void stop(List<PlaygroundNode> nodes) throws IOException, InterruptedException {
        for (PlaygroundNode node : nodes) {
            processOf(node).terminate();
        }
        for (PlaygroundNode node : nodes) {
            if (!processOf(node).awaitExit(STOP_TIMEOUT)) {
                kill(node);
            }
        }
    }

    /** Kills whatever runs and removes every file; no node can be started afterwards. */
    synchronized void remove() throws IOException, InterruptedException {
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

    /** @return whether it is being removed, perhaps by another thread */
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
