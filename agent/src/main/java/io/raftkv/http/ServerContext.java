package io.raftkv.http;

import io.raftkv.http.BodyReader.BodyBudget;
import io.raftkv.node.NodeService;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.PreEncodedHttpField;

/** What every exchange of one server shares. */
final class ServerContext {
    static final String CLUSTER_HEADER = "X-Raftkv-Cluster";

    private final NodeService node;
    private final Executor pool;
    private final RequestRecorder observer;
    private final BodyBudget bodyBudget;
    private final BodyBudget answerBudget;
    private final LeaderForwarder forwarder;
    private volatile ClusterField clusterField = new ClusterField("", null);

    ServerContext(
            NodeService node,
            Executor pool,
            RequestRecorder observer,
            BodyBudget bodyBudget,
            BodyBudget answerBudget,
            LeaderForwarder forwarder) {
        this.node = node;
        this.pool = pool;
        this.observer = observer;
        this.bodyBudget = bodyBudget;
        this.answerBudget = answerBudget;
        this.forwarder = forwarder;
    }

    String nodeId() {
        return node.nodeId();
    }

    Executor pool() {
        return pool;
    }

    RequestRecorder observer() {
        return observer;
    }

    BodyBudget bodyBudget() {
        return bodyBudget;
    }

    /** For large answers that wait for their clients to take them. */
    BodyBudget answerBudget() {
        return answerBudget;
    }

    LeaderForwarder forwarder() {
        return forwarder;
    }

    /** The header that names cluster and epoch; {@code null} while the node does not know them. */
    HttpField clusterField() {
        String tag = node.clusterTag();
        ClusterField current = clusterField;
        if (!current.tag().equals(tag)) {
            // Encoded once per change of epoch, not once per answer.
            current = new ClusterField(tag, new PreEncodedHttpField(CLUSTER_HEADER, tag));
            clusterField = current;
        }
        return current.field();
    }

    private record ClusterField(String tag, HttpField field) {}

    /** Names requests, so that a client's report, the log and the access log can be brought together. */
    static final class RequestIds {
        private static final int LENGTH_MAX = 128;
        private static final int PREFIX_BITS = 40;

        // A random part per process and a counter: unique in practice, and far cheaper than randomness per request.
        private final String prefix =
                Long.toHexString(1L << PREFIX_BITS | new SecureRandom().nextLong() >>> 64 - PREFIX_BITS)
                                .substring(1) + "-";
        private final AtomicLong next = new AtomicLong(1);

        /** The id that the client sent, or a new one when it sent none or one that could break a log line. */
        String of(String sent) {
            return sent != null && isHarmless(sent) ? sent : prefix + Long.toHexString(next.getAndIncrement());
        }

        private static boolean isHarmless(String id) {
            if (id.isEmpty() || id.length() > LENGTH_MAX) {
                return false;
            }
            for (int i = 0; i < id.length(); i++) {
                char c = id.charAt(i);
                if (c <= ' ' || c >= 0x7f || c == '"' || c == '\\') {
                    return false;
                }
            }
            return true;
        }
    }
}
