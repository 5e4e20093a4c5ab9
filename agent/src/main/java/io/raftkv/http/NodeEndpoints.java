package io.raftkv.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.NodeApi.ConfigResponse;
import io.raftkv.api.NodeApi.HealthResponse;
import io.raftkv.api.Problem;
import io.raftkv.check.Daemon;
import io.raftkv.check.ThreadLines;
import io.raftkv.config.ConfigLoader.LoadedConfig;
import io.raftkv.metrics.SnapshotMetrics;
import io.raftkv.metrics.SnapshotMetrics.Trigger;
import io.raftkv.node.NodeService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.MimeTypes;
import org.slf4j.LoggerFactory;

/** This node: its health, its figures, its snapshots. */
final class NodeEndpoints {
    private final NodeService node;
    private final HealthProbe health;
    private final HealthProbe readiness;
    private final SnapshotMetrics snapshots;

    NodeEndpoints(NodeService node, HealthProbe health, HealthProbe readiness, SnapshotMetrics snapshots) {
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

    static void threads(Exchange exchange) {
        String lines = String.join("\n", ThreadLines.now()) + "\n";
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
                        snapshots.made(Trigger.MANUAL, TimeUnit.MILLISECONDS.toNanos(made.durationMs()));
                    } else {
                        snapshots.failed(Trigger.MANUAL);
                    }
                }),
                made -> exchange.answerJson(200, made));
    }

    /**
     * Runs the node's health check on its own thread, and does not wait for it longer than an operator would. A node
     * that hangs in its own health check is degraded, and the caller learns this within two seconds.
     */
    static final class HealthProbe implements AutoCloseable {
        static final long PATIENCE_MILLIS = 1500;

        private final Supplier<HealthResponse> check;
        private final String stuckStatus;
        private final ExecutorService thread;
        private CompletableFuture<HealthResponse> running = CompletableFuture.completedFuture(null);

        /** @param stuckStatus what to report when the check does not return */
        HealthProbe(String name, Supplier<HealthResponse> check, String stuckStatus) {
            this.check = check;
            this.stuckStatus = stuckStatus;
            // The queue never has more than one check, because a check is only handed over when the previous one has
            // finished.
            this.thread = new ThreadPoolExecutor(
                    1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), Daemon.named("http-" + name));
        }

        /** Callers that arrive during a check share its result, so a check that hangs is started only once. */
        synchronized CompletableFuture<HealthResponse> ask() {
            if (running.isDone()) {
                CompletableFuture<HealthResponse> next = new CompletableFuture<>();
                thread.execute(() -> run(next));
                running = next;
            }
            return running.copy()
                    .completeOnTimeout(
                            failed("did not finish within " + PATIENCE_MILLIS + " ms"),
                            PATIENCE_MILLIS,
                            TimeUnit.MILLISECONDS);
        }

        private void run(CompletableFuture<HealthResponse> result) {
            try {
                result.complete(check.get());
            } catch (RuntimeException e) {
                result.complete(failed("failed: " + e));
            }
        }

        private HealthResponse failed(String how) {
            Problem problem = new Problem(Problem.NO_CHECK, "the node's health check " + how);
            return HealthResponse.of(stuckStatus, null, List.of(problem), null);
        }

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }

    /** {@code GET /admin/config}: fixed from start to stop, so it is made once. */
    static final class ConfigEndpoint {
        private final ConfigResponse response;

        ConfigEndpoint(LoadedConfig loaded) {
            response = loaded.response();
        }

        void get(Exchange exchange) {
            exchange.answerJson(200, response);
        }
    }

    /** {@code /admin/log-level}: how much the agent logs, changed while it runs and until it stops. */
    static final class LogLevelEndpoint {
        private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(LogLevelEndpoint.class);
        private static final String ROOT = "io.raftkv";
        private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error");

        /**
         * @param level one of trace, debug, info, warn, error
         * @param logger a name below {@code io.raftkv}, or absent for all of the agent
         */
        record LogLevel(String level, String logger) {}

        void get(Exchange exchange) {
            exchange.answerJson(200, new LogLevel(name(logger(ROOT).getEffectiveLevel()), ROOT));
        }

        void put(Exchange exchange) {
            LogLevel wanted = exchange.json(LogLevel.class);
            if (wanted.level() == null || !LEVELS.contains(wanted.level())) {
                throw new ApiException(
                        ErrorCode.BAD_REQUEST, "field 'level' must be one of " + String.join(", ", LEVELS));
            }
            String name = Optional.ofNullable(wanted.logger()).orElse(ROOT);
            if (!name.equals(ROOT) && !name.startsWith(ROOT + ".")) {
                throw new ApiException(ErrorCode.BAD_REQUEST, "field 'logger' must be " + ROOT + " or begin with it");
            }
            logger(name).setLevel(Level.toLevel(wanted.level()));
            LOG.info(
                    "log level changed logger={} level={} caller={}",
                    name,
                    wanted.level(),
                    exchange.caller().name());
            exchange.answerJson(200, new LogLevel(wanted.level(), name));
        }

        private static Logger logger(String name) {
            return (Logger) LoggerFactory.getLogger(name);
        }

        private static String name(Level level) {
            return level.toString().toLowerCase(Locale.ROOT);
        }
    }
}
