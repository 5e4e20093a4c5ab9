package io.raftkv.node.bootstrap;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.config.AgentConfig;
import io.raftkv.disk.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks members to let this node join, until one of them says yes or no. */
final class ClusterJoiner {
    private static final Logger log = LoggerFactory.getLogger(ClusterJoiner.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** Those who start together with their founder wait for it: it listens for three election timeouts first. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private static final Duration ANSWER_WAIT_MAX = Duration.ofSeconds(20);

    private final StartupContext given;
    private final Optional<UUID> formerCluster;
    private final AtomicFile memory;
    private String lastObstacle = "no member has responded yet";

    /**
     * @param formerCluster the cluster whose data is in the directory; another cluster must not accept this node as a
     * member
     */
    ClusterJoiner(StartupContext given, Optional<UUID> formerCluster) {
        this.given = given;
        this.formerCluster = formerCluster;
        this.memory = new AtomicFile(given.disk(), given.directory().joining());
    }

    AcceptedJoin ask(Collection<String> urls) throws StartRefusedException, IOException, InterruptedException {
        String instanceId = instanceId();
        AgentConfig config = given.config();
        JoinRequest request = new JoinRequest(
                config.raft().nodeId(),
                config.raft().advertiseAddr(),
                config.server().advertiseHttp(),
                true,
                instanceId,
                null,
                given.version(),
                null,
                formerCluster.map(UUID::toString).orElse(null),
                AgentFormats.READ);
        Duration pause = PAUSE;
        while (true) {
            given.waiting()
                    .on(StartupWaitState.JOINING, "trying to join through " + urls + "; last problem: " + lastObstacle);
            for (String url : List.copyOf(urls)) {
                JoinOutcome answer = answer(url, request);
                if (answer instanceof JoinOutcome.Accepted accepted) {
                    return new AcceptedJoin(accepted.response(), instanceId);
                }
                if (answer instanceof JoinOutcome.Refused refused) {
                    String[] answered = refused.reason().split("\\. Remedy: ", 2);
                    throw new StartRefusedException(
                            "the cluster at " + url + " rejected the join request from "
                                    + config.raft().nodeId() + ": " + answered[0],
                            (answered.length > 1 ? answered[1] : "follow the advice in that response")
                                    + "; then start this node again. Nothing was changed here");
                }
            }
            Thread.sleep(pause.toMillis());
            pause = pause.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : PAUSE_MAX;
        }
    }

    /** Forgets the instance id. From now on it is in {@code raft/identity}, or nowhere. */
    void forget() throws IOException {
        memory.delete();
    }

    /**
     * After a crash, this node must ask with the same id. Members may already have recorded it, and would take another
     * id for a disk that was emptied.
     */
    private String instanceId() throws IOException {
        var remembered = memory.read();
        if (remembered.isPresent()) {
            try {
                return UUID.fromString(new String(remembered.get(), StandardCharsets.US_ASCII).strip())
                        .toString();
            } catch (IllegalArgumentException damaged) {
                log.warn("cannot read the instance ID of an earlier attempt to join path={}", memory.path());
            }
        }
        String instanceId = given.environment().newId().toString();
        memory.write((instanceId + "\n").getBytes(StandardCharsets.US_ASCII));
        return instanceId;
    }

    /** @return {@code null} for no answer that counts */
    private JoinOutcome answer(String url, JoinRequest request) throws InterruptedException {
        try {
            return given.contacts().join(url, request).get(ANSWER_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            obstacle(url, e.getCause().getMessage());
        } catch (TimeoutException e) {
            obstacle(url, "no response");
        }
        return null;
    }

    private void obstacle(String url, String reason) {
        log.info("cannot join yet, will retry url={} reason=\"{}\"", url, reason);
        lastObstacle = url + ": " + reason;
    }
}
