package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.audit.AuditFiles;
import io.raftkv.config.AuditConfig;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.write.RequestPhase;
import io.raftkv.util.ErrorMessages;
import io.raftkv.util.ServiceSandbox;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records who asked this agent to change something, and who was refused. The line is written before the answer is sent.
 *
 * <p>If a line cannot be written, the request still continues. Usually the disk is full then, and the operator is about
 * to fix exactly that. The line goes to the log instead, and metric and health report the problem until a line can be
 * written again.
 */
public final class AgentAuditLog {
    private static final Logger LOG = LoggerFactory.getLogger(AgentAuditLog.class);
    /** The operation that a request belongs to, with the id that the operator sees. */
    static final String OPERATION = "X-Raftkv-Operation";
    /** Who sends a request, according to the sender. */
    static final String OPERATOR = "X-Raftkv-Operator";

    private static final int BUDGETS_MAX = 1000;

    private final AuditFiles files;
    private final AuditThread thread;
    private final String nodeId;
    private final ForwardingMark mark;
    private final LongSupplier nanoTime;
    /** By error code and address, so that one noisy client does not push out the only error of another. */
    private final Map<String, RejectionBudget> budgets = new ConcurrentHashMap<>();

    private final LongAdder written;
    private final LongAdder lost;
    private volatile String failure;
    private volatile String remedy;
    private volatile boolean needsFsync;

    /** @param mark by which members prove who they are */
    public AgentAuditLog(
            AuditConfig config, String nodeId, ForwardingMark mark, Metrics metrics, LongSupplier nanoTime) {
        this.files = new AuditFiles(config.dir(), config.maxSizeBytes(), config.keep());
        this.nodeId = nodeId;
        this.mark = mark;
        this.nanoTime = nanoTime;
        this.written = metrics.counter(MetricsCatalog.AUDIT_ENTRIES);
        this.lost = metrics.counter(MetricsCatalog.AUDIT_ERRORS);
        this.thread = new AuditThread(this::fsync);
    }

    public AuditFiles files() {
        return files;
    }

    /** Queues the line for a response that is about to be sent. Returns empty if the request needs none. */
    Optional<CompletableFuture<Void>> recordResponse(Exchange exchange, int status, byte[] content) {
        if (!AuditedRoutes.isAudited(exchange.route(), status)
                && !exchange.trace().hasUpgradedFormats()) {
            return Optional.empty();
        }
        if (status < 400) {
            return Optional.of(write(entry(exchange, status, null, 0)));
        }
        String code = code(content);
        int suppressed =
                budget(String.valueOf(code), AccessLog.remoteAddress(exchange)).tryAcquire();
        return suppressed < 0 ? Optional.empty() : Optional.of(write(entry(exchange, status, code, suppressed)));
    }

    /** With too many addresses at a time, the further ones share one budget for each code. */
    private RejectionBudget budget(String code, String address) {
        String key = code + " " + address;
        return budgets.computeIfAbsent(
                budgets.size() < BUDGETS_MAX || budgets.containsKey(key) ? key : code,
                unseen -> new RejectionBudget(nanoTime));
    }

    private AuditEntry entry(Exchange exchange, int status, String code, int suppressed) {
        ForwardedBy forwarder = ForwardedBy.of(exchange.request().getHeaders(), mark);
        return new AuditEntry(
                AuditEntry.VERSION,
                Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(),
                nodeId,
                exchange.requestId(),
                exchange.caller().name(),
                header(exchange, OPERATOR),
                AccessLog.remoteAddress(exchange),
                forwarder.node(),
                forwarder.address(),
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
        String line;
        try {
            line = Json.mapper().writeValueAsString(entry);
        } catch (IOException e) {
            throw new IllegalStateException("an audit entry is not JSON", e);
        }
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

    /** Called every second, so a power cut loses at most the lines of one second. */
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
        thread.close();
    }

    private void recordFailure(String action, Exception e) {
        lost.increment();
        if (failure == null) {
            LOG.error("{} dir={} error={}", action, files.directory(), e.toString());
        }
        failure = action + ": " + ErrorMessages.of(e) + "; lines that could not be written are in the agent's log";
        remedy = ServiceSandbox.remedy(files.directory(), e).orElse(null);
    }

    /** The problem that health reports, if there is one. */
    public Optional<HealthProblem> problem() {
        if (thread.isStalled()) {
            return Optional.of(new HealthProblem(
                    HealthProblem.AUDIT,
                    "the disk of the audit log in " + files.directory() + " is stalled; lines are queued in memory"));
        }
        return Optional.ofNullable(failure).map(message -> new HealthProblem(HealthProblem.AUDIT, message, remedy));
    }

    /**
     * What a request is about, as far as the audit trail may show it: known fields of its body, never one that could be
     * secret.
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
                "level",
                "logger");

        private AuditTarget() {}

        /** @return {@code null} when nothing is named, and for requests about keys unless they raised the formats */
        static Map<String, String> of(Exchange exchange) {
            if (exchange.route().isData()) {
                return exchange.trace().hasUpgradedFormats() ? Map.of("first_use", "ttl or sessions") : null;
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

        /** Callers choose these texts, so they are shortened: they must not fill the audit trail. */
        static String truncate(String text) {
            return text == null || text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
        }
    }

    /** Which requests an audit trail has a line for. */
    static final class AuditedRoutes {
        private static final String LEASE = "/admin/lease";

        private AuditedRoutes() {}

        /**
         * Every change that only an administrator may make, every export of all data, and every refusal of
         * credentials. Not the messages that members exchange every few seconds, and not the
         * successful renewal of a lease.
         *
         * @param route {@code null} when none fits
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
                case "GET", "HEAD" -> exportsData(route);
                case "PUT" -> !route.template().equals(LEASE) || status >= 400;
                default -> !route.template().equals(RoutePaths.HELLO);
            };
        }

        private static boolean isAuthFailure(int status) {
            return status == 401 || status == 403;
        }

        private static boolean exportsData(Route route) {
            return route.template().startsWith("/admin/backup")
                    || route.template().startsWith("/admin/snapshot/");
        }
    }

    /** Lets so many refusals into a trail that nobody can push everything else out of it by asking again and again. */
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

        /** @return -1 when this one is not written down, else how many were not since the last that was */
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
