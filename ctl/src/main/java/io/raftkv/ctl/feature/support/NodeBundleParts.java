package io.raftkv.ctl.feature.support;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.audit.NodeAuditLogReader;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.NodeHistoryQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Defines the bundle parts that are collected from one node's agent and host. */
final class NodeBundleParts {
    private static final int LOG_LINES_MAX = 20_000;
    private static final int AUDIT_ENTRIES_MAX = 5_000;
    private static final int DIRECTORY_LENGTH_MAX = 32;

    /** Allows for a node whose clock is ahead of the local clock. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    private final Invocation invocation;
    private final ClusterStatus status;
    private final NodeStatus node;
    private final Instant since;
    private final String directory;
    private NodeHistory hourlyHistory;

    private record ServiceState(String state, Long pid, String detail) {}

    private NodeBundleParts(
            Invocation invocation, ClusterStatus status, NodeStatus node, Instant since, String directory) {
        this.status = status;
        this.invocation = invocation;
        this.node = node;
        this.since = since;
        this.directory = directory;
    }

    static List<BundlePart> of(Invocation invocation, ClusterStatus status, Instant since) {
        Set<String> usedNames = new HashSet<>();
        List<BundlePart> parts = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            parts.addAll(new NodeBundleParts(invocation, status, node, since, directory(node.id(), usedNames)).all());
        }
        return parts;
    }

    /**
     * Returns a safe, unique directory name. A node ID can be any text, and a node that never responded is identified
     * by its URL.
     */
    static String directory(String id, Set<String> usedNames) {
        String plain = id.replaceAll("[^A-Za-z0-9._-]+|^[.-]", "_");
        String stem = plain.substring(0, Math.min(plain.length(), DIRECTORY_LENGTH_MAX));
        String name = stem;
        for (int number = 2; !usedNames.add(name); number++) {
            name = stem + "-" + number;
        }
        return "nodes/" + name + "/";
    }

    private List<BundlePart> all() {
        return List.of(
                part("version.json", partBuffer -> partBuffer.appendJson(query(AgentClient::version))),
                part("health.json", partBuffer -> partBuffer.appendJson(query(AgentClient::health))),
                part("stats.json", partBuffer -> partBuffer.appendJson(query(AgentClient::stats))),
                part("config.json", partBuffer -> partBuffer.appendJson(Redactor.redactSettings(settings()))),
                part("metrics.txt", partBuffer -> partBuffer.appendText(query(AgentClient::metrics))),
                part("threads.txt", partBuffer -> partBuffer.appendText(query(AgentClient::threads))),
                part("audit.jsonl", this::audit),
                part("events.jsonl", partBuffer -> hourlyHistory().events().forEach(partBuffer::appendJsonLine)),
                part(
                        "minutes.csv",
                        partBuffer -> writeCsv(requireHistory(HistoryResolution.MINUTE, since), partBuffer)),
                part("hours.csv", partBuffer -> writeCsv(hourlyHistory(), partBuffer)),
                part("service.json", this::serviceState),
                part("agent.log", this::log));
    }

    private BundlePart part(String name, BundlePartSource source) {
        return new BundlePart(node.id(), directory, name, source);
    }

    /**
     * Queries the agent even if the node is considered down, because a node that is merely slow has the most useful
     * data.
     */
    private <T> T query(Function<AgentClient, T> request) {
        if (node.http() == null) {
            throw missing("the node's address is unknown");
        }
        try {
            return request.apply(invocation.agentOf(status, node));
        } catch (AgentException error) {
            throw missing(describe(error));
        } catch (CtlException e) {
            throw RequestSender.isResponseTimeout(e)
                    ? new CtlException(
                            ExitCode.TIMEOUT, "no response within " + HumanDuration.format(invocation.timeout()))
                    : e;
        }
    }

    private static String describe(AgentException error) {
        if (error.errorCode() == ErrorCode.UNKNOWN_PATH) {
            return error.getMessage(); // the audit log is disabled
        }
        return error.exitCode() == ExitCode.ACCESS_DENIED
                ? "access was denied (" + error.code() + "); use an administrator's token"
                : "the agent returned " + error.code();
    }

    /** Returns the active settings or, if the node is down, the settings for its next start. */
    private ConfigResponse settings() {
        return (node.isUp() ? Optional.<ConfigResponse>empty() : BestEffort.find(this::settingsOnHost))
                .orElseGet(() -> query(AgentClient::config));
    }

    private Optional<ConfigResponse> settingsOnHost() {
        HostService service = service();
        return service.software()
                .settings(service.configDirectory().resolve("config.yaml").toString());
    }

    private void audit(PartBuffer partBuffer) {
        List<AuditEntry> newestFirst = query(agent -> NodeAuditLogReader.read(agent, since, AUDIT_ENTRIES_MAX));
        if (newestFirst.size() == AUDIT_ENTRIES_MAX) {
            partBuffer.markTruncated();
        }
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            partBuffer.appendJsonLine(Redactor.redactRequest(newestFirst.get(i)));
        }
    }

    /**
     * Returns the entire hourly history regardless of {@link #since}, because normal days provide the baseline for an
     * abnormal one.
     */
    private synchronized NodeHistory hourlyHistory() {
        if (hourlyHistory == null) {
            hourlyHistory = history(HistoryResolution.HOUR, Instant.EPOCH);
        }
        return requireAvailable(hourlyHistory);
    }

    private NodeHistory requireHistory(HistoryResolution historyResolution, Instant from) {
        return requireAvailable(history(historyResolution, from));
    }

    private NodeHistory history(HistoryResolution historyResolution, Instant from) {
        return invocation
                .history(status, true)
                .fetch(
                        node,
                        new NodeHistoryQuery(
                                historyResolution, from, Instant.now().plus(MAX_CLOCK_SKEW)));
    }

    private static NodeHistory requireAvailable(NodeHistory history) {
        if (history.missing().isPresent()) {
            throw missing(history.missing().get());
        }
        return history;
    }

    private static void writeCsv(NodeHistory history, PartBuffer partBuffer) {
        partBuffer.appendText(row("time", HistoryMetric::toString));
        for (HistorySample sample : history.samples()) {
            partBuffer.appendText(
                    row(sample.time().toString(), historyMetric -> Long.toString(sample.get(historyMetric))));
        }
    }

    private static String row(String first, Function<HistoryMetric, String> cell) {
        return Arrays.stream(HistoryMetric.values()).map(cell).collect(Collectors.joining(",", first + ",", ""));
    }

    private void serviceState(PartBuffer partBuffer) {
        ServiceStatus serviceStatus = service().status();
        partBuffer.appendJson(new ServiceState(
                serviceStatus.state().label(), serviceStatus.pid().orElse(null), serviceStatus.detail()));
    }

    private void log(PartBuffer partBuffer) {
        HostService service = service();
        AtomicInteger lines = new AtomicInteger();
        service.log(new LogQuery(Optional.of(Duration.between(since, Instant.now())), LOG_LINES_MAX, false), line -> {
            lines.incrementAndGet();
            partBuffer.appendText(line);
        });
        if (lines.get() >= LOG_LINES_MAX) {
            partBuffer.markTruncated();
        }
    }

    private HostService service() {
        return invocation
                .hosts()
                .service(invocation
                        .context()
                        .node(node.id())
                        .orElseThrow(() -> missing(
                                "the node is not in the context's inventory; see raftkvctl runbook show hosts")));
    }

    private static CtlException missing(String reason) {
        return new CtlException(ExitCode.PARTIAL, reason);
    }
}
