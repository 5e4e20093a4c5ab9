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
 * Restarts one node once the others can do without it. The turn is the cluster's lease on changes, held until the node serves
 * again: so two nodes never count on each other, and none restarts in the middle of an operator's procedure.
 */
public final class CoordinatedRestart {
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    /** If this process is killed, the others wait no longer than this. */
    private static final Duration LEASE_TTL = Duration.ofMinutes(1);

    private static final Duration RENEW_EVERY = Duration.ofSeconds(10);
    private static final Set<String> FILES_GONE = Set.of(HealthProblem.FILES_MISSING, HealthProblem.FILES_DELETED);

    private final String node;
    private final String url;
    private final RestartClient agents;
    private final Duration patience;
    private final Consumer<String> say;

    /**
     * @param url of the node's own agent
     * @param patience for the turn, and once more for the node to serve again
     */
    public CoordinatedRestart(String node, String url, RestartClient agents, Duration patience, Consumer<String> say) {
        this.node = node;
        this.url = url;
        this.agents = agents;
        this.patience = patience;
        this.say = say;
    }

    /** @param restart a command that ends the agent and starts it again */
    public AgentExitCode run(ProcessBuilder restart) throws IOException, InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        boolean waits = false;
        while (true) {
            Optional<HeldLease> turn;
            try {
                HealthResponse own = agents.health(url);
                Optional<HealthProblem> gone = filesGone(own);
                if (gone.isPresent()) {
                    say.accept(node + " was not restarted: " + gone.get().text());
                    return AgentExitCode.REFUSED;
                }
                turn = votes(own) ? take() : Optional.empty();
            } catch (IOException notNow) {
                if (System.nanoTime() - end >= 0) {
                    say.accept(node + " was not restarted, and its old process is still running: " + notNow.getMessage()
                            + ". Later, run: raftkvctl node restart " + node);
                    return AgentExitCode.REFUSED;
                }
                if (!waits) {
                    say.accept(node + " is waiting for its turn to restart: " + notNow.getMessage());
                    waits = true;
                }
                Thread.sleep(LOOK_EVERY.toMillis());
                continue;
            }
            return turn.isPresent() ? during(turn.get(), restart) : atOnce(restart);
        }
    }

    /** For a node that nobody counts on, or that has nobody else. */
    public static AgentExitCode atOnce(ProcessBuilder restart) throws IOException, InterruptedException {
        return restart.start().waitFor() == 0 ? AgentExitCode.OK : AgentExitCode.FAILURE;
    }

    private static Optional<HealthProblem> filesGone(HealthResponse own) {
        return Optional.ofNullable(own.problems()).orElse(List.of()).stream()
                .filter(problem -> FILES_GONE.contains(problem.code()))
                .findFirst();
    }

    /** Version 1.0.0 does not tell, so it does unless it still waits to start. */
    private static boolean votes(HealthResponse own) {
        return own.votes() == null ? Set.of("healthy", "degraded").contains(own.status()) : own.votes();
    }

    /**
     * @return empty for the only voter: its clients have to wait whenever it restarts
     * @throws IOException saying why not now
     */
    private Optional<HeldLease> take() throws IOException, InterruptedException {
        List<NodeView> others = otherVoters(url);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        requireOthers();
        String holder = node + " pid " + ProcessHandle.current().pid();
        LeaseRequest request = new LeaseRequest(holder, "restart of " + node, LEASE_TTL.toMillis(), null);
        HeldLease turn = new HeldLease(agents.takeLease(url, request), others);
        try {
            requireOthers(); // who had the turn a moment ago may not have come back
        } catch (IOException e) {
            turn.release();
            throw e;
        }
        return Optional.of(turn);
    }

    private List<NodeView> otherVoters(String asked) throws IOException, InterruptedException {
        return agents.nodes(asked).nodes().stream()
                .filter(member ->
                        member.suffrage().equals("Voter") && !member.id().equals(node))
                .toList();
    }

    /** Of two voters, neither can do without the other: there it is enough that the other one is well. */
    private void requireOthers() throws IOException, InterruptedException {
        LeaderResponse leader = agents.leader(url);
        if (leader.leaderHttp() == null) {
            throw new IOException("the cluster has no leader");
        }
        List<NodeView> others = otherVoters(leader.leaderHttp());
        List<String> missing = new ArrayList<>();
        for (NodeView other : others) {
            boolean follows = other.status().equals("up") && other.lag() != null && other.lag() <= Quorum.LAG_MAX;
            if (!follows || !agents.isReady(other.http())) {
                missing.add(other.id());
            }
        }
        int needed = Math.min(new Quorum(others.size() + 1).majority(), others.size());
        if (others.size() - missing.size() < needed) {
            throw new IOException("the cluster would lose quorum without it, because " + String.join(" and ", missing)
                    + (missing.size() == 1 ? " is" : " are") + " down or behind");
        }
    }

    private AgentExitCode during(HeldLease turn, ProcessBuilder restart) throws IOException, InterruptedException {
        try {
            Process command = restart.start();
            while (!command.waitFor(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
                turn.keep();
            }
            if (command.exitValue() != 0) {
                return AgentExitCode.FAILURE;
            }
            long end = System.nanoTime() + patience.toNanos();
            while (!agents.isReady(url)) {
                if (System.nanoTime() - end >= 0) {
                    say.accept(node + " was restarted, but is not serving yet. To diagnose, run: raftkvctl doctor");
                    return AgentExitCode.FAILURE;
                }
                turn.keep();
                Thread.sleep(LOOK_EVERY.toMillis());
            }
            return AgentExitCode.OK;
        } finally {
            turn.release();
        }
    }

    /** The lease, kept through the other voters while this node is away. If none of them answers, it expires. */
    private final class HeldLease {
        private final long lease;
        private final List<NodeView> others;
        private long renewedNanos = System.nanoTime();

        HeldLease(long lease, List<NodeView> others) {
            this.lease = lease;
            this.others = others;
        }

        void keep() throws InterruptedException {
            if (System.nanoTime() - renewedNanos >= RENEW_EVERY.toNanos()) {
                tellOne(agents::renewLease);
                renewedNanos = System.nanoTime();
            }
        }

        void release() throws InterruptedException {
            tellOne(agents::releaseLease);
        }

        private void tellOne(LeaseCall call) throws InterruptedException {
            for (NodeView other : others) {
                try {
                    call.to(other.http(), lease);
                    return;
                } catch (IOException tryTheNext) {
                    continue;
                }
            }
        }
    }

    @FunctionalInterface
    private interface LeaseCall {
        void to(String agent, long lease) throws IOException, InterruptedException;
    }
}
