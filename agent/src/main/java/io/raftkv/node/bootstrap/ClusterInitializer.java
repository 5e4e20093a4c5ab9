package io.raftkv.node.bootstrap;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.config.RaftConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a waiting node may bootstrap on an operator's request. Only the first initial member may, so concurrent requests cannot create two clusters. Requests run on the startup thread between join attempts, so a node never both joins and bootstraps.
 */
final class ClusterInitializer implements InitService {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterInitializer.class);
    private static final String REMEDY = ". Remedy: raftkvctl runbook show containers";

    private final StartupContext context;
    private final DataDirectoryScan scan;
    private final InitStatus status;
    private final BlockingQueue<Request> requests = new ArrayBlockingQueue<>(1);

    private record Request(boolean restored, CompletableFuture<InitStatus> response) {}

    ClusterInitializer(StartupContext context, DataDirectoryScan scan) {
        this.context = context;
        this.scan = scan;
        RaftConfig raft = context.config().raft();
        this.status = new InitStatus(
                raft.nodeId(),
                raft.initialMembers().self().orElse(null),
                raft.initialMembers().urls(),
                scan.formerCluster().map(UUID::toString).orElse(null),
                scan.lastIndex(),
                scan.isEmpty());
    }

    @Override
    public InitStatus status() {
        return status;
    }

    @Override
    public CompletableFuture<InitStatus> initialize(boolean restored) {
        Request request = new Request(restored, new CompletableFuture<>());
        return requests.offer(request)
                ? request.response()
                : CompletableFuture.failedFuture(
                        new ApiException(ErrorCode.NOT_READY, "another initialization request is in progress"));
    }

    /** Waits for a request, and returns the node if the request led to a bootstrap. */
    Optional<PreparedNode> awaitRequest(Duration timeout, StartDecision.Visitor<PreparedNode> executor)
            throws StartRefusedException, IOException, InterruptedException {
        Request request = requests.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (request == null) {
            return Optional.empty();
        }
        StartDecision decision;
        try {
            decision = approve(request.restored());
        } catch (ApiException e) {
            LOG.warn("initialization refused reason=\"{}\"", e.getMessage());
            request.response().completeExceptionally(e);
            return Optional.empty();
        }
        LOG.info("initializing the cluster text=\"{}\"", decision.text());
        PreparedNode node = decision.accept(executor);
        request.response().complete(status);
        return Optional.of(node);
    }

    private StartDecision approve(boolean restored) throws IOException, InterruptedException {
        List<String> members = status.members();
        if (!members.get(0).equals(status.url())) {
            throw refusal("only the first initial member, " + members.get(0)
                    + ", can bootstrap the cluster, but this node advertises "
                    + context.config().server().advertiseHttp());
        }
        if (restored && status.empty()) {
            throw refusal(status.nodeId() + " has no restored data" + REMEDY);
        }
        if (!restored && !status.empty()) {
            throw refusal(status.nodeId()
                    + " is not empty. Remedy: to start from its data, run raftkvctl cluster init --restored");
        }
        StartDecision decision = StartRules.decideInitialization(scan.files(), status.nodeId());
        if (decision instanceof StartDecision.Refuse) {
            throw refusal(decision.text());
        }
        for (String url : members.subList(1, members.size())) {
            requireEmpty(url);
        }
        // Members that joined later are not listed, but they keep contacting this node.
        BootstrapCheckResult existing = context.environment()
                .checkBeforeBootstrap(context.config(), context.contacts(), context.version(), scan);
        if (existing.finding() != BootstrapCheckResult.Finding.NOTHING) {
            throw refusal(existing.text() + REMEDY);
        }
        return decision;
    }

    private void requireEmpty(String url) throws InterruptedException {
        InitStatus peer;
        try {
            peer = context.contacts()
                    .initStatus(url)
                    .get()
                    .orElseThrow(() -> refusal(url + " is already a member of a cluster" + REMEDY));
        } catch (ExecutionException e) {
            throw new ApiException(
                    ErrorCode.NOT_READY,
                    url + " has not confirmed that it is empty: " + e.getCause().getMessage()
                            + ". Remedy: start every initial member, and try again");
        }
        if (!peer.members().equals(status.members())) {
            throw refusal(
                    peer.nodeId() + " has a different raft.initial_members: " + String.join(", ", peer.members()));
        }
        if (!url.equals(peer.url())) {
            throw refusal(url + " leads to " + peer.nodeId()
                    + ", which does not advertise that address. Remedy: check DNS and server.advertise_http");
        }
        if (!peer.empty()) {
            throw refusal(peer.nodeId() + " is not empty" + REMEDY);
        }
    }

    private static ApiException refusal(String reason) {
        return new ApiException(ErrorCode.CONFLICT, reason);
    }
}
