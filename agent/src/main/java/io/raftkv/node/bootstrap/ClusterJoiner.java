package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.EtcdConfig;
import io.raftkv.disk.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this node's join requests to members. */
final class ClusterJoiner {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
    private static final String WAITING_ADVICE =
            ". For a new cluster, run raftkvctl cluster init. If data was lost, see raftkvctl runbook show containers";
    private static final Duration RETRY_DELAY_AFTER_REJECTION = Duration.ofSeconds(5);
    /**
     * Kept short for nodes that start together with the bootstrap node, which first listens for three election
     * timeouts.
     */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);

    private final StartupContext context;
    private final Optional<UUID> formerCluster;
    private final AtomicFile instanceIdFile;
    private String lastFailure = "no member has responded yet";
    private boolean rejected;
    private boolean needsRebuild;

    /** @param formerCluster the cluster whose data is in the directory; any other cluster must reject this node */
    ClusterJoiner(StartupContext context, Optional<UUID> formerCluster) {
        this.context = context;
        this.formerCluster = formerCluster;
        this.instanceIdFile = new AtomicFile(context.disk(), context.directory().joining());
    }

    /** Tries each member once, and returns empty if the caller should retry after {@link #retryDelay}. */
    Optional<AcceptedJoin> tryJoin(Collection<String> urls)
            throws StartRefusedException, IOException, InterruptedException {
        String instanceId = instanceId();
        AgentConfig config = context.config();
        JoinRequest request = new JoinRequest(
                config.raft().nodeId(),
                config.raft().advertiseAddr(),
                config.server().advertiseHttp(),
                true,
                instanceId,
                null,
                context.version(),
                null,
                formerCluster.map(UUID::toString).orElse(null),
                AgentFormats.READABLE,
                config.etcd().map(EtcdConfig::advertiseUrl).orElse(null));
        boolean hasInitialMembers = config.raft().initialMembers().isSet();
        context.waiting()
                .onWaiting(
                        needsRebuild ? StartupWaitState.NEEDS_REBUILD : StartupWaitState.JOINING,
                        "trying to join through " + urls + "; last problem: " + lastFailure
                                + (hasInitialMembers && !rejected ? WAITING_ADVICE : ""));
        rejected = false;
        needsRebuild = false;
        for (String url : urls) {
            JoinOutcome attempt = attempt(url, request);
            if (attempt instanceof JoinOutcome.Accepted accepted) {
                return Optional.of(new AcceptedJoin(accepted.response(), instanceId));
            }
            if (attempt instanceof JoinOutcome.Refused refused) {
                if (!hasInitialMembers) {
                    throw new StartRefusedException(
                            StopCause.NOT_JOINED,
                            "the cluster at " + url + " rejected the join request from "
                                    + config.raft().nodeId() + ": " + refused.reason(),
                            refused.remedy().orElse("follow the advice in that response")
                                    + "; then start this node again. Nothing was changed here");
                }
                // Exiting would only cause a restart loop, in which the node could not report the reason.
                recordFailure(
                        url,
                        refused.reason()
                                + refused.remedy()
                                        .map(remedy -> ". Remedy: " + remedy)
                                        .orElse(""));
                rejected = true;
                needsRebuild = refused.needsRebuild();
                break;
            }
        }
        return Optional.empty();
    }

    Duration retryDelay() {
        return rejected ? RETRY_DELAY_AFTER_REJECTION : RETRY_DELAY;
    }

    /** Deletes the temporary instance ID file. Afterward, the ID is stored only in {@code raft/identity}, if at all. */
    void deleteInstanceIdFile() throws IOException {
        instanceIdFile.delete();
    }

    /**
     * Loads or creates the instance ID, which must survive a crash. Members may already have recorded it, and would
     * interpret a different ID as a wiped disk.
     */
    private String instanceId() throws IOException {
        var stored = instanceIdFile.read();
        if (stored.isPresent()) {
            try {
                return UUID.fromString(new String(stored.get(), StandardCharsets.US_ASCII).strip())
                        .toString();
            } catch (IllegalArgumentException corrupt) {
                LOG.warn("cannot read the instance ID of an earlier attempt to join path={}", instanceIdFile.path());
            }
        }
        String instanceId = context.environment().newId().toString();
        instanceIdFile.write((instanceId + "\n").getBytes(StandardCharsets.US_ASCII));
        return instanceId;
    }

    /** @return the outcome, or {@code null} if there was no conclusive response */
    private JoinOutcome attempt(String url, JoinRequest request) throws InterruptedException {
        try {
            return context.contacts().join(url, request).get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            recordFailure(url, e.getCause().getMessage());
        } catch (TimeoutException e) {
            recordFailure(url, "no response");
        }
        return null;
    }

    private void recordFailure(String url, String reason) {
        LOG.info("cannot join yet, will retry url={} reason=\"{}\"", url, reason);
        lastFailure = url + ": " + reason;
    }
}
