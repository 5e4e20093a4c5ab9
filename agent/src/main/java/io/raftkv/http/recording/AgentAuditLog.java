package io.raftkv.http.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.api.event.EventRecords;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.config.AuditConfig;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.Route;
import io.raftkv.http.codec.ApiHeaders;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.event.EventLog;
import io.raftkv.node.write.RequestPhase;
import io.raftkv.util.ErrorMessages;
import io.raftkv.util.SystemdSandboxDiagnostics;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records administrative requests and rejected credentials. Each line is written before the response is sent. Mass
 * deletions, mass overwrites and the requests of a continuous backup are counted in memory and written later as an {@link AuditSummary}.
 *
 * <p>If a line cannot be written, the request still proceeds, because the usual cause is a full disk that the operator
 * is trying to fix. The line goes to the agent's log instead, and a metric and the health check report the problem
 * until a write succeeds.
 */
public final class AgentAuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AgentAuditLog.class);
    /** The header with the operator-visible ID of the operation that a request belongs to. */
    public static final String OPERATION = "X-Raftkv-Operation";
    /** The header with the sender's self-reported identity. */
    public static final String OPERATOR = "X-Raftkv-Operator";

    private static final int BUDGETS_MAX = 1000;

    private final RotatingAuditWriter files;
    private final AuditThread thread;
    private final String nodeId;
    private final ForwardingAuthenticator mark;
    private final EventLog eventLog;
    private final LongSupplier nanoTime;
    /** Keyed by error code and address, so that a noisy client cannot suppress another client's only error. */
    private final Map<String, RejectionBudget> budgets = new ConcurrentHashMap<>();

    private final ChangeAggregator deletions = new ChangeAggregator(false);
    private final ChangeAggregator syncDeletions = new ChangeAggregator(true);
    private final ChangeAggregator overwrites = new ChangeAggregator(false);
    private final RepeatedRequestAggregator backupRequests = new RepeatedRequestAggregator();
    private final LongAdder written;
    private final LongAdder lost;
    private volatile String failure;
    private volatile String remedy;
    private volatile boolean needsFsync;

    /** @param mark authenticates forwarding members */
    public AgentAuditLog(
            AuditConfig config,
            String nodeId,
            ForwardingAuthenticator mark,
            EventLog eventLog,
            Metrics metrics,
            LongSupplier nanoTime) {
        this.files = new RotatingAuditWriter(config.dir(), config.maxSizeBytes(), config.keep());
        this.nodeId = nodeId;
        this.mark = mark;
        this.eventLog = eventLog;
        this.nanoTime = nanoTime;
        this.written = metrics.counter(MetricsCatalog.AUDIT_ENTRIES);
        this.lost = metrics.counter(MetricsCatalog.AUDIT_ERRORS);
        this.thread = new AuditThread(() -> {
            appendSummaries(false);
            fsync();
        });
    }

    public RotatingAuditWriter files() {
        return files;
    }

    /** Queues the line for a response that is about to be sent. Returns empty if the request needs none. */
    Optional<CompletableFuture<Void>> recordResponse(Exchange exchange, int status, byte[] content) {
        if (exchange.trace().deletedKeys() > 0) {
            boolean bySync = AuditSummary.SYNC_OPERATION.equals(header(exchange, OPERATION));
            count(exchange, bySync ? syncDeletions : deletions, exchange.trace().deletedKeys(), 0);
        }
        if (exchange.trace().overwrites() > 0) {
            count(exchange, overwrites, 0, exchange.trace().overwrites());
        }
        if (!AuditedRoutes.isAudited(exchange.route(), status)) {
            return Optional.empty();
        }
        if (status < 400) {
            AuditEntry entry = entry(exchange, status, null, 0);
            boolean aggregated =
                    AuditedRoutes.isContinuousBackup(exchange) && backupRequests.tryAdd(entry, Instant.now());
            return aggregated ? Optional.empty() : Optional.of(write(entry));
        }
        String code = code(content);
        int suppressed = budget(String.valueOf(code), exchange.connection().remoteAddress())
                .tryAcquire();
        return suppressed < 0 ? Optional.empty() : Optional.of(write(entry(exchange, status, code, suppressed)));
    }

    /**
     * Returns the budget for a code and address. When too many addresses are tracked, additional ones share one budget
     * per code.
     */
    private RejectionBudget budget(String code, String address) {
        String key = code + " " + address;
        return budgets.computeIfAbsent(
                budgets.size() < BUDGETS_MAX || budgets.containsKey(key) ? key : code,
                unseen -> new RejectionBudget(nanoTime));
    }

    /** Counts the changes as a success, because a request that fails partway has still made them. */
    private void count(Exchange exchange, ChangeAggregator aggregator, long deleted, long overwritten) {
        String forwardedFor = mark.clientAddress(exchange.request().getHeaders());
        Instant now = Instant.now();
        aggregator.add(
                new AuditedClient(
                        exchange.caller().name(),
                        forwardedFor != null
                                ? forwardedFor
                                : exchange.connection().remoteAddress()),
                new AuditSummary(
                        now.minusNanos(System.nanoTime() - exchange.startNanos()), now, 1, deleted, overwritten),
                () -> entry(exchange, 200, null, 0));
    }

    /** Writes the pending summaries, so that a reader sees them. Blocks for at most one second. */
    public void flushSummaries() {
        thread.submit(() -> appendSummaries(true), () -> {}).join();
    }

    private void appendSummaries(boolean all) {
        Instant now = Instant.now();
        List<AuditEntry> due = new ArrayList<>(deletions.drain(now, all));
        due.addAll(syncDeletions.drain(now, all));
        due.addAll(overwrites.drain(now, all));
        due.addAll(backupRequests.drain(now, all));
        due.forEach(eventLog::record);
        due.forEach(entry -> append(Json.text(entry)));
    }

    private AuditEntry entry(Exchange exchange, int status, String code, int suppressed) {

        return new AuditEntry(
                AuditEntry.VERSION,
                Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                nodeId,
                exchange.requestId(),
                exchange.caller().name(),
                header(exchange, OPERATOR),
                exchange.connection().remoteAddress(),
                mark.forwardingNode(exchange.request().getHeaders()),
                mark.clientAddress(exchange.request().getHeaders()),
                exchange.trace().has(RequestPhase.FORWARD) ? Boolean.TRUE : null,
                exchange.method() + " " + exchange.route().template(),
                AuditTarget.of(exchange),
                lease(exchange),
                header(exchange, OPERATION),
                status,
                code,
                (System.nanoTime() - exchange.startNanos()) / 10_000 / 100.0,
                suppressed == 0 ? null : suppressed);
    }

    private static String header(Exchange exchange, String name) {
        return AuditTarget.truncate(exchange.request().getHeaders().get(name));
    }

    private static Long lease(Exchange exchange) {
        String text = exchange.request().getHeaders().get(ApiHeaders.LEASE);
        return text != null && text.matches("[0-9]{1,18}") ? Long.valueOf(text) : null;
    }

    private static String code(byte[] content) {
        try {
            JsonNode code = Json.mapper().readTree(content).path("code");
            return code.isTextual() ? AuditTarget.truncate(code.asText()) : null;
        } catch (IOException e) {
            return null;
        }
    }

    private CompletableFuture<Void> write(AuditEntry entry) {
        eventLog.record(entry);
        String line = Json.text(entry);
        return thread.submit(() -> append(line), () -> {
            lost.increment();
            LOG.warn("audit line={}", line);
        });
    }

    private void append(String line) {
        try {
            files.append(line);
            needsFsync = true;
            failure = null;
            written.increment();
        } catch (IOException | RuntimeException e) {
            recordFailure("cannot write to the audit log", e);
            LOG.warn("audit line={}", line);
        }
    }

    /** Fsyncs the log. Runs every second, so a power failure loses at most one second of lines. */
    private void fsync() {
        budgets.values().removeIf(RejectionBudget::isIdle);
        if (!needsFsync) {
            return;
        }
        needsFsync = false;
        try {
            files.sync();
        } catch (IOException | RuntimeException e) {
            recordFailure("cannot fsync the audit log", e);
        }
    }

    public void close() {
        flushSummaries();
        thread.close();
    }

    private void recordFailure(String action, Exception e) {
        lost.increment();
        if (failure == null) {
            LOG.error("{} dir={} error={}", action, files.directory(), e.toString());
        }
        failure = action + ": " + ErrorMessages.of(e) + "; lines that could not be written are in the agent's log";
        remedy = SystemdSandboxDiagnostics.remedy(files.directory(), e)
                .orElse("free disk space, or make audit.dir writable for the agent");
    }

    /** Returns the problem for the health check to report, if any. */
    public Optional<HealthProblem> problem() {
        if (thread.isStalled()) {
            return Optional.of(new HealthProblem(
                    HealthProblem.AUDIT,
                    "the disk of the audit log in " + files.directory() + " is stalled; lines are queued in memory"));
        }
        return Optional.ofNullable(failure).map(message -> new HealthProblem(HealthProblem.AUDIT, message, remedy));
    }

    /**
     * Extracts a request's target for the audit log. Only allowlisted body fields are included, none of which can hold
     * a secret.
     */
    static final class AuditTarget {
        private static final int BODY_BYTES_MAX = 64 << 10;
        private static final int TEXT_MAX = 200;
        private static final List<String> FIELDS = List.of(
                "name",
                "node_id",
                "addr",
                "http",
                "nonvoter",
                "auto",
                "accept_data_loss",
                "holder",
                "operation",
                "take_over",
                "ttl_ms",
                "datacenter",
                "max_age_ms",
                "max_bytes",
                "revision_above",
                "level",
                "logger");

        private AuditTarget() {}

        /** @return {@code null} if the request names no target, and for key requests */
        static Map<String, String> of(Exchange exchange) {
            if (exchange.route().isData()) {
                return null;
            }
            Optional<String> name = Optional.ofNullable(exchange.parameters()).flatMap(query -> query.text("name"));
            return name.map(text -> Map.of("name", truncate(text))).orElseGet(() -> of(exchange.body()));
        }

        static Map<String, String> of(byte[] body) {
            if (body.length == 0 || body.length > BODY_BYTES_MAX) {
                return null;
            }
            JsonNode json;
            try {
                json = Json.mapper().readTree(body);
            } catch (IOException noJson) {
                return null;
            }
            Map<String, String> fields = new TreeMap<>();
            for (String field : FIELDS) {
                JsonNode value = json == null ? null : json.get(field);
                if (value != null && value.isValueNode() && !value.isNull()) {
                    fields.put(field, truncate(value.asText()));
                }
            }
            return fields.isEmpty() ? null : fields;
        }

        /** Truncates client-supplied text so that it cannot fill the audit log. */
        static String truncate(String text) {
            return text == null || text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
        }
    }

    /** Determines which requests are recorded in the audit log. */
    static final class AuditedRoutes {
        private static final String LEASE = "/admin/lease";
        private static final Set<String> BETWEEN_MEMBERS =
                Set.of(RoutePaths.HELLO, RoutePaths.FORWARD, EventRecords.SUBMIT_PATH);

        private AuditedRoutes() {}

        /**
         * Returns true for admin-only changes, full data exports and rejected credentials. Messages between
         * members and successful lease renewals are excluded.
         *
         * @param route {@code null} if no route matches
         */
        static boolean isAudited(Route route, int status) {
            if (route == null) {
                return false;
            }
            if (isAuthFailure(status)) {
                return true;
            }
            if (route.role() != Role.ADMIN && route.role() != Role.BACKUP) {
                return false;
            }
            return switch (route.method()) {
                case "GET", "HEAD" -> route.exportsData();
                case "PUT" -> !route.template().equals(LEASE) || status >= 400;
                default -> !BETWEEN_MEMBERS.contains(route.template());
            };
        }

        /** Returns whether this is one of the two requests that a continuous backup repeats. */
        static boolean isContinuousBackup(Exchange exchange) {
            return switch (exchange.route().template()) {
                case "/admin/backup" -> exchange.parameters().has("parent") && header(exchange, OPERATION) == null;
                case "/admin/backup/position" -> exchange.method().equals("PUT");
                default -> false;
            };
        }

        private static boolean isAuthFailure(int status) {
            return status == 401 || status == 403;
        }
    }

    /**
     * Rate-limits the audit lines for rejected requests, so that repeated attempts cannot push other entries out of the
     * log.
     */
    static final class RejectionBudget {
        static final int BURST = 20;
        private static final long NANOS_PER_LINE = TimeUnit.SECONDS.toNanos(1);

        private final LongSupplier nanoTime;
        private long fullAtNanos;
        private int suppressed;

        RejectionBudget(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
            this.fullAtNanos = nanoTime.getAsLong();
        }

        synchronized boolean isIdle() {
            return suppressed == 0 && nanoTime.getAsLong() - fullAtNanos >= 0;
        }

        /**
         * @return -1 if this line must be suppressed, otherwise the number of lines suppressed since the last one
         *     written
         */
        synchronized int tryAcquire() {
            long now = nanoTime.getAsLong();
            long debtNanos = Math.max(0, fullAtNanos - now);
            if (debtNanos + NANOS_PER_LINE > BURST * NANOS_PER_LINE) {
                suppressed++;
                return -1;
            }
            fullAtNanos = now + debtNanos + NANOS_PER_LINE;
            int before = suppressed;
            suppressed = 0;
            return before;
        }
    }
}
