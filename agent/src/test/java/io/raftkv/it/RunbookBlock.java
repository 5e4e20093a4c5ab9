package io.raftkv.it;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.OperatorShell;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A verbatim block of commands from the runbook, with its expected results.
 *
 * @param host the host on which the block runs, or {@code null} for every node
 * @param expectations the expected results for each mode, which are empty if the block does not apply to that mode
 */
record RunbookBlock(
        String chapter,
        String title,
        String host,
        String run,
        Map<RunbookMode, List<RunbookExpectation>> expectations) {
    private static final Duration EVENTUALLY = Duration.ofSeconds(90);

    boolean appliesTo(RunbookMode mode) {
        return !expectations.get(mode).isEmpty();
    }

    /** Runs the block on each of its hosts, and returns a description of every mismatch. */
    List<String> findings(OperatorShell shell, RunbookMode mode, List<TestNode> nodes) {
        List<String> findings = new ArrayList<>();
        for (String at :
                host != null ? List.of(host) : nodes.stream().map(TestNode::id).toList()) {
            OperatorShell.Result result = shell.run(at, run);
            List<String> wrong = new ArrayList<>();
            expectations.get(mode).forEach(expectation -> wrong.addAll(expectation.findings(result)));
            if (!wrong.isEmpty()) {
                findings.add(chapter + ", " + title + ", on " + at + ": " + wrong + "\n" + run + "\n" + result);
            }
        }
        return findings;
    }

    /** Runs the block once, and fails unless it has the expected result. */
    void verify(OperatorShell shell, TestCluster cluster) {
        List<String> findings = findings(shell, RunbookMode.CLUSTER, cluster.alive());
        if (!findings.isEmpty()) {
            throw new AssertionError(String.join("\n", findings));
        }
    }

    /** Repeats the block until it has the expected result. */
    void awaitVerified(OperatorShell shell, TestCluster cluster) {
        Await.until(title, EVENTUALLY, () -> {
            List<String> findings = findings(shell, RunbookMode.CLUSTER, cluster.alive());
            if (!findings.isEmpty()) {
                throw new IllegalStateException(String.join("\n", findings));
            }
            return true;
        });
    }
}
