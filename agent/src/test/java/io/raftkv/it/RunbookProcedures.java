package io.raftkv.it;

import io.raftkv.it.cluster.OperatorShell;
import io.raftkv.it.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Runs the runbook blocks of a test resource by title, in an operator's shell. */
final class RunbookProcedures implements AutoCloseable {
    private final TestCluster cluster;
    private final List<RunbookBlock> blocks;
    private OperatorShell shell;

    RunbookProcedures(TestCluster cluster, String resource) {
        this.cluster = cluster;
        blocks = RunbookYaml.read(resource);
    }

    /** Opens the shell. Must be called inside a test, once the cluster's directory exists. */
    RunbookProcedures open() {
        try {
            shell = new OperatorShell(cluster, Map.of());
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a block once, and fails unless it has the expected result. */
    void carryOut(String title) {
        block(title).verify(shell, cluster);
    }

    /** Repeats a block until it has the expected result. */
    void await(String title) {
        block(title).awaitVerified(shell, cluster);
    }

    @Override
    public void close() {
        shell.close();
    }

    private RunbookBlock block(String title) {
        return blocks.stream()
                .filter(block -> block.title().equals(title))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(title));
    }
}
