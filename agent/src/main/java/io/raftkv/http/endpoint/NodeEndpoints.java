package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.metrics.SnapshotMetrics;
import io.raftkv.metrics.SnapshotTrigger;
import io.raftkv.node.NodeService;
import io.raftkv.util.ThreadDump;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.MimeTypes;

/** This node: its health, its figures, its snapshots. */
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

    /** 200 as long as the agent can answer at all. Load balancers should use {@link #ready}. */
    void health(Exchange exchange) {
        exchange.answerWhen(health.ask(), status -> exchange.answerJson(200, status));
    }

    void ready(Exchange exchange) {
        exchange.answerWhen(
                readiness.ask(), status -> exchange.answerJson(status.status().equals("ready") ? 200 : 503, status));
    }

    void stats(Exchange exchange) {
        exchange.answerJson(200, node.stats());
    }

    public static void threads(Exchange exchange) {
        String lines = String.join("\n", ThreadDump.now()) + "\n";
        exchange.answer(
                200, MimeTypes.Type.TEXT_PLAIN_UTF_8.getContentTypeField(), lines.getBytes(StandardCharsets.UTF_8));
    }

    void version(Exchange exchange) {
        exchange.answerJson(200, node.version());
    }

    void hash(Exchange exchange) {
        exchange.answerJson(200, node.hash());
    }

    void wal(Exchange exchange) {
        exchange.answerJson(200, node.wal());
    }

    void compact(Exchange exchange) {
        exchange.answerWhen(node.compact(), result -> exchange.answerJson(200, result));
    }

    void snapshot(Exchange exchange) {
        exchange.answerWhen(
                node.snapshot().whenComplete((made, failure) -> {
                    if (failure == null) {
                        snapshots.made(SnapshotTrigger.MANUAL, TimeUnit.MILLISECONDS.toNanos(made.durationMs()));
                    } else {
                        snapshots.failed(SnapshotTrigger.MANUAL);
                    }
                }),
                made -> exchange.answerJson(200, made));
    }
}
