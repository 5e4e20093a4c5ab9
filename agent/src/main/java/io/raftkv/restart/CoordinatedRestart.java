package io.raftkv.restart;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.node.HealthResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Restarts a node once the cluster can keep quorum without it. The restart holds the operation lease until the node is
 * serving again, so nodes never restart concurrently or during an operator's procedure.
 */
public final class CoordinatedRestart {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** Bounds the time that other nodes wait if this process is killed. */
    private static final Duration LEASE_TTL = Duration.ofMinutes(1);

    private static final Duration RENEW_INTERVAL = Duration.ofSeconds(10);
    private static final Set<String> MISSING_FILE_PROBLEMS =
            Set.of(HealthProblem.FILES_MISSING, HealthProblem.FILES_DELETED);

    private final String node;
    private final String url;
    private final RestartClient restartClient;
    private final Duration timeout;
    private final Consumer<String> output;

    /**
     * Creates a restart.
     *
     * @param url the URL of the node's own agent
     * @param timeout the timeout for acquiring the lease, and again for the node to become ready
     */
    public CoordinatedRestart(
            String node, String url, RestartClient restartClient, Duration timeout, Consumer<String> output) {
        this.node = node;
        this.url = url;
        this.restartClient = restartClient;
        this.timeout = timeout;
        this.output = output;
    }

    /**
     * Waits until a restart is safe, then performs it.
     *
     * @param restart the command that restarts the agent
     */
    public AgentExitCode run(ProcessBuilder restart) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        boolean waitReported = false;
        while (true) {
            Optional<HeldLease> turn;
            try {
                HealthResponse health = restartClient.health(url);
                Optional<HealthProblem> gone = missingFilesProblem(health);
                if (gone.isPresent()) {
                    output.accept(node + " was not restarted: " + gone.get().text());
                    return AgentExitCode.REFUSED;
                }
                turn = isVoter(health) ? acquireLease() : Optional.empty();
            } catch (IOException blocked) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    output.accept(node + " was not restarted, and its old process is still running: "
                            + blocked.getMessage() + ". Later, run: raftkvctl node restart " + node);
                    return AgentExitCode.REFUSED;
                }
                if (!waitReported) {
                    output.accept(node + " is waiting for its turn to restart: " + blocked.getMessage());
                    waitReported = true;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
                continue;
            }
            return turn.isPresent() ? restartWithLease(turn.get(), restart) : restartImmediately(restart);
        }
    }

    /** Restarts without coordination, for a node that does not vote or is the only voter. */
    public static AgentExitCode restartImmediately(ProcessBuilder restart) throws IOException, InterruptedException {
        return restart.start().waitFor() == 0 ? AgentExitCode.OK : AgentExitCode.FAILURE;
    }

    private static Optional<HealthProblem> missingFilesProblem(HealthResponse health) {
        return Optional.ofNullable(health.problems()).orElse(List.of()).stream()
                .filter(problem -> MISSING_FILE_PROBLEMS.contains(problem.code()))
                .findFirst();
    }

    /** Returns whether the node votes. A node whose health check hangs does not report this. */
    private static boolean isVoter(HealthResponse health) {
        return health.votes() == null ? Set.of("healthy", "degraded").contains(health.status()) : health.votes();
    }

    /**
     * Acquires the lease if the other voters are healthy.
     *
     * @return empty for the only voter, whose restart always interrupts clients
     * @throws IOException with the reason why the node cannot restart yet
     */
    private Optional<HeldLease> acquireLease() throws IOException, InterruptedException {
        List<NodeView> others = otherVoters(url);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        requireQuorumWithoutNode();
        String holder = node + " pid " + ProcessHandle.current().pid();
        LeaseRequest request = new LeaseRequest(holder, "restart of " + node, LEASE_TTL.toMillis(), null);
        HeldLease heldLease = new HeldLease(restartClient.acquireLease(url, request), others);
        try {
            requireQuorumWithoutNode(); // the previous lease holder may not have come back
        } catch (IOException e) {
            heldLease.release();
            throw e;
        }
        return Optional.of(heldLease);
    }

    private List<NodeView> otherVoters(String agentUrl) throws IOException, InterruptedException {
        return restartClient.nodes(agentUrl).nodes().stream()
                .filter(member ->
                        member.suffrage().equals("Voter") && !member.id().equals(node))
                .toList();
    }

    /**
     * Checks that the other voters form a quorum. With two voters this is impossible, so the other voter only has to be
     * healthy.
     */
    private void requireQuorumWithoutNode() throws IOException, InterruptedException {
        LeaderResponse leader = restartClient.leader(url);
        if (leader.leaderHttp() == null) {
            throw new IOException("the cluster has no leader");
        }
        List<NodeView> others = otherVoters(leader.leaderHttp());
        List<String> missing = new ArrayList<>();
        for (NodeView other : others) {
            boolean caughtUp = other.status().equals("up") && other.lag() != null && other.lag() <= Quorum.LAG_MAX;
            if (!caughtUp || !restartClient.isReady(other.http())) {
                missing.add(other.id());
            }
        }
        int needed = Math.min(new Quorum(others.size() + 1).majority(), others.size());
        if (others.size() - missing.size() < needed) {
            throw new IOException("the cluster would lose quorum without it, because " + String.join(" and ", missing)
                    + (missing.size() == 1 ? " is" : " are") + " down or behind");
        }
    }

    private AgentExitCode restartWithLease(HeldLease heldLease, ProcessBuilder restart)
            throws IOException, InterruptedException {
        try {
            Process command = restart.start();
            while (!command.waitFor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                heldLease.renewIfDue();
            }
            if (command.exitValue() != 0) {
                return AgentExitCode.FAILURE;
            }
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (!restartClient.isReady(url)) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    output.accept(node + " was restarted, but is not serving yet. To diagnose, run: raftkvctl doctor");
                    return AgentExitCode.FAILURE;
                }
                heldLease.renewIfDue();
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
            return AgentExitCode.OK;
        } finally {
            heldLease.release();
        }
    }

    /**
     * The operation lease, renewed through the other voters while this node is down. It expires if none of them
     * responds.
     */
    private final class HeldLease {
        private final long lease;
        private final List<NodeView> others;
        private long renewedNanos = System.nanoTime();

        HeldLease(long lease, List<NodeView> others) {
            this.lease = lease;
            this.others = others;
        }

        void renewIfDue() throws InterruptedException {
            if (System.nanoTime() - renewedNanos >= RENEW_INTERVAL.toNanos()) {
                sendToAnyVoter(restartClient::renewLease);
                renewedNanos = System.nanoTime();
            }
        }

        void release() throws InterruptedException {
            sendToAnyVoter(restartClient::releaseLease);
        }

        private void sendToAnyVoter(LeaseCall call) throws InterruptedException {
            for (NodeView other : others) {
                try {
                    call.send(other.http(), lease);
                    return;
                } catch (IOException tryTheNext) {
                    continue;
                }
            }
        }
    }

    @FunctionalInterface
    private interface LeaseCall {
        void send(String agent, long lease) throws IOException, InterruptedException;
    }
}
