package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.metrics.SnapshotMetrics;
import io.raftkv.metrics.SnapshotTrigger;
import io.raftkv.node.NodeService;
import io.raftkv.util.ThreadDumper;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.MimeTypes;

/** Serves this node's health, statistics and maintenance endpoints. */
public final class NodeEndpoints {
    private final NodeService node;
    private final HealthCheckRunner health;
    private final HealthCheckRunner readiness;
    private final SnapshotMetrics snapshots;

    public NodeEndpoints(
            NodeService node, HealthCheckRunner health, HealthCheckRunner readiness, SnapshotMetrics snapshots) {
        this.node = node;
        this.health = health;
        this.readiness = readiness;
        this.snapshots = snapshots;
    }

    /** Responds with 200 as long as the agent is responsive. Load balancers should use {@link #ready}. */
    void health(Exchange exchange) {
        exchange.respondWhen(health.checkAsync(), status -> exchange.respondJson(200, status));
    }

    void ready(Exchange exchange) {
        exchange.respondWhen(
                readiness.checkAsync(),
                status -> exchange.respondJson(status.status().equals("ready") ? 200 : 503, status));
    }

    void stats(Exchange exchange) {
        exchange.respondJson(200, node.stats());
    }

    public static void threads(Exchange exchange) {
        String lines = String.join("\n", ThreadDumper.capture()) + "\n";
        exchange.respond(
                200, MimeTypes.Type.TEXT_PLAIN_UTF_8.getContentTypeField(), lines.getBytes(StandardCharsets.UTF_8));
    }

    void version(Exchange exchange) {
        exchange.respondJson(200, node.version());
    }

    void hash(Exchange exchange) {
        exchange.respondJson(200, node.hash());
    }

    void wal(Exchange exchange) {
        exchange.respondJson(200, node.wal());
    }

    void compact(Exchange exchange) {
        exchange.respondWhen(node.compact(), result -> exchange.respondJson(200, result));
    }

    void snapshot(Exchange exchange) {
        exchange.respondWhen(
                node.snapshot().whenComplete((result, failure) -> {
                    if (failure == null) {
                        snapshots.created(SnapshotTrigger.MANUAL, TimeUnit.MILLISECONDS.toNanos(result.durationMs()));
                    } else {
                        snapshots.failed(SnapshotTrigger.MANUAL);
                    }
                }),
                result -> exchange.respondJson(200, result));
    }
}
