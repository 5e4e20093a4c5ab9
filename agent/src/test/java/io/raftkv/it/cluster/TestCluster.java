package io.raftkv.it.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.campaign.Campaign;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs real agent processes for one test. Their directories are in {@code /dev/shm} if it has enough space, which makes
 * fsyncs fast, and otherwise in {@code target/it}. A failed test's directories and logs are kept in {@code target/it}.
 */
public final class TestCluster implements BeforeEachCallback, AfterEachCallback {
    public static final Duration LEADER_WITHIN = Duration.ofSeconds(90);

    private static final Duration YIELD = Duration.ofMillis(Campaign.scaled(200, 0));
    private static final Path KEPT = Path.of("target/it");
    private static final Path IN_MEMORY = Path.of("/dev/shm");
    /** Leaves a wide margin for the largest cluster, and for a second test JVM. */
    private static final long MEMORY_BYTES_MIN = 4L << 30;

    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private Hosts hosts = Hosts.LOOPBACK;
    private Path home;
    private Consumer<TestNode> equipment = node -> {};
    private Thread atExit;

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        // An interrupted test run must not leave agents or files in /dev/shm behind.
        atExit = new Thread(() -> close(false));
        Runtime.getRuntime().addShutdownHook(atExit);
        open(context.getRequiredTestClass().getSimpleName() + "-"
                + context.getRequiredTestMethod().getName() + "-");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Runtime.getRuntime().removeShutdownHook(atExit);
        close(context.getExecutionException().isPresent());
    }

    /** Creates the cluster's directory. A caller that shares the cluster between tests must also close it. */
    public TestCluster open(String name) throws IOException {
        Files.createDirectories(KEPT);
        boolean inMemory =
                Files.isWritable(IN_MEMORY) && Files.getFileStore(IN_MEMORY).getUsableSpace() >= MEMORY_BYTES_MIN;
        home = Files.createTempDirectory(inMemory ? IN_MEMORY : KEPT, inMemory ? "raftkv-it-" + name : name);
        nodes.clear();
        equipment = node -> {};
        hosts = Hosts.LOOPBACK;
        return this;
    }

    /** Kills all agents. After a failure, it keeps their directories and dumps the threads of unresponsive agents. */
    public void close(boolean failed) {
        List<Path> dumps = failed
                ? UnresponsiveAgents.dumpThreads(home).stream()
                        .map(home.toAbsolutePath()::relativize)
                        .toList()
                : List.of();
        nodes.stream().filter(TestNode::isAlive).forEach(TestNode::kill9);
        if (failed) {
            Path kept = kept().toAbsolutePath();
            System.err.println("logs and data of the failed test: " + kept);
            dumps.forEach(dump ->
                    System.err.println("threads of an agent that did not answer a read: " + kept.resolve(dump)));
        } else {
            DirectoryTree.delete(home);
        }
    }

    /** Moves the directories to {@code target/it}, and returns their new location. */
    private Path kept() {
        if (!home.startsWith(KEPT)) {
            Path kept = KEPT.resolve(home.getFileName());
            shell("cp -a --sparse=always " + home + " " + kept.toAbsolutePath());
            DirectoryTree.delete(home);
            home = kept;
        }
        return home;
    }

    /** Kills all nodes and deletes their data, so that the test can start another cluster. */
    public void startOver() {
        nodes.stream().filter(TestNode::isAlive).forEach(TestNode::kill9);
        nodes.forEach(node -> DirectoryTree.delete(home.resolve(node.id())));
        nodes.clear();
    }

    /** Drops a stopped node, and deletes its data. */
    public void forget(TestNode node) {
        nodes.remove(node);
        DirectoryTree.delete(home.resolve(node.id()));
    }

    public Path home() {
        return home;
    }

    /** Adds a configuration step for every node that is created after this call. */
    public void configureNewNodes(Consumer<TestNode> with) {
        equipment = equipment.andThen(with);
    }

    /** Lets the nodes that are made from now on run elsewhere than on loopback. */
    public TestCluster on(Hosts other) {
        hosts = other;
        return this;
    }

    /** Creates a node without peers, and does not start it. */
    public TestNode newNode(String id) {
        TestNode node = new TestNode(id, home.resolve(id), hosts.address(id), FreePorts.next(), FreePorts.next())
                .launchedBy(hosts.launcher(id).toArray(String[]::new));
        nodes.add(node);
        equipment.accept(node);
        return node;
    }

    /** Starts one standalone node, and waits until it is ready. */
    public TestNode single() {
        TestNode node = newNode("node1").set("raft.enabled", "false").start();
        awaitReady(node);
        return node;
    }

    /** Starts a cluster that {@code node1} bootstraps, and waits until all nodes are voters. */
    public List<TestNode> voters(int count) {
        TestNode first = newNode("node1").set("raft.bootstrap", "true");
        for (int i = 2; i <= count; i++) {
            joining("node" + i, first);
        }
        return startTogether();
    }

    /** Starts all created nodes at once, and waits until they are ready and are voters. */
    public List<TestNode> startTogether() {
        nodes.forEach(TestNode::launch);
        nodes.forEach(TestNode::awaitStarted);
        nodes.forEach(this::awaitReady);
        awaitVoters(nodes.size());
        return nodes();
    }

    /** A node that will join through {@code contact}; not started. */
    public TestNode joining(String id, TestNode contact) {
        return newNode(id).set("raft.join_addr", contact.url("/cluster/join"));
    }

    public List<TestNode> nodes() {
        return List.copyOf(nodes);
    }

    public TestNode node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(id));
    }

    public List<TestNode> alive() {
        return nodes.stream().filter(TestNode::isAlive).toList();
    }

    /** Slows a writer down while an agent starts, except under torture. At full speed, writers take most of the CPU. */
    void yieldToStartingNodes() {
        if (nodes.stream().anyMatch(TestNode::isStarting)) {
            LockSupport.parkNanos(YIELD.toNanos());
        }
    }

    public void awaitReady(TestNode node) {
        Await.that(
                node.id() + " is ready, see " + node.log(),
                LEADER_WITHIN,
                () -> node.get("/ready").status() == 200);
    }

    /** Waits until a running node leads and the others that run agree. */
    public TestNode awaitLeader() {
        return Await.until("one leader that all running nodes name", LEADER_WITHIN, () -> {
            Set<String> named = new TreeSet<>();
            for (TestNode node : alive()) {
                named.add(node.json("/cluster/leader").path("leader").asText());
            }
            if (named.size() != 1 || named.contains("")) {
                return null;
            }
            TestNode leader = node(named.iterator().next());
            return leader.isAlive() && leader.get("/ready").status() == 200 ? leader : null;
        });
    }

    /** A running node that does not lead. */
    public TestNode awaitFollower() {
        TestNode leader = awaitLeader();
        return alive().stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    /** Waits until every running node lists exactly {@code count} members, all of them voters. */
    public void awaitVoters(int count) {
        Await.that(count + " voters", LEADER_WITHIN, () -> {
            for (TestNode node : alive()) {
                JsonNode listed = node.json("/cluster/nodes").path("nodes");
                long voters = 0;
                for (JsonNode member : listed) {
                    voters += member.path("suffrage").asText().equals("Voter") ? 1 : 0;
                }
                if (voters != count || listed.size() != count) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Runs a command line with bash in the cluster's directory, and returns its output. */
    public String shell(String line) {
        try {
            Process process = new ProcessBuilder("bash", "-euo", "pipefail", "-c", line)
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes());
            if (process.waitFor() != 0) {
                throw new AssertionError("exit " + process.exitValue() + " of: " + line + "\n" + output);
            }
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
