package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.member.LeadershipTransferProcedure;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node out of service without stopping it. A drained node is not ready, rejects data requests and yields
 * leadership if another voter can lead. It still votes and replicates the log. A drain lasts until {@link #end} and
 * does not survive a restart.
 */
final class DrainController {
    private static final Logger LOG = LoggerFactory.getLogger(DrainController.class);

    private final NodeIdentity self;
    private final ServingGate gate;
    private final LeadershipTransferProcedure transfer;
    private final LeaderExecutor leaderExecutor;
    private boolean requested;

    DrainController(
            NodeIdentity self, ServingGate gate, LeadershipTransferProcedure transfer, LeaderExecutor leaderExecutor) {
        this.self = self;
        this.gate = gate;
        this.transfer = transfer;
        this.leaderExecutor = leaderExecutor;
    }

    /**
     * Starts a drain; idempotent. Completes when this node is no longer the leader or no other node can take over. A
     * leadership transfer that times out does not fail the drain and is retried while the drain lasts.
     */
    CompletableFuture<Void> begin() {
        synchronized (this) {
            if (!requested) {
                LOG.info("drain started");
            }
            requested = true;
            gate.close(
                    NotServingReason.DRAINING,
                    new HealthProblem(
                            HealthProblem.DRAINING,
                            self.nodeId() + " is drained: use another node, or undrain this one"));
        }
        return leaderExecutor.submit(() -> {
            tryYieldLeadership();
            return null;
        });
    }

    /** Takes the node out of service permanently, because the process is about to stop. */
    synchronized void beginStop(boolean keepServing) {
        requested = true;
        gate.announceStop();
        if (!keepServing) {
            gate.close(NotServingReason.DRAINING, ServingGate.STOPPING);
        }
    }

    /** @throws ApiException NOT_READY when the process is about to stop */
    synchronized void end() {
        if (gate.isStopping()) {
            throw new ApiException(ErrorCode.NOT_READY, self.nodeId() + " is stopping and cannot serve again");
        }
        if (requested) {
            LOG.info("drain ended");
        }
        requested = false;
        gate.open(NotServingReason.DRAINING);
    }

    /**
     * Transfers leadership away if this node is drained. Called periodically by {@link LeaderExecutor}, because the
     * node may be reelected.
     */
    void yieldLeadership() {
        if (isRequested()) {
            transfer.transferToBestSuccessor();
        }
    }

    private void tryYieldLeadership() {
        try {
            yieldLeadership();
        } catch (ApiException e) {
            LOG.warn("drain continues, but this node is still the leader reason={}", e.getMessage());
        }
    }

    private synchronized boolean isRequested() {
        return requested;
    }
}
