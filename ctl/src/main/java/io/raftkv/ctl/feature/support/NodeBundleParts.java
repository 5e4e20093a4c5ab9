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

/** What a bundle has of one node: from its agent, and from its machine. */
final class NodeBundleParts {
    private static final int LOG_LINES_MAX = 20_000;
    private static final int AUDIT_ENTRIES_MAX = 5_000;
    private static final int DIRECTORY_LENGTH_MAX = 32;

    /** The node's clock may be ahead of this one. */
    private static final Duration AHEAD_MAX = Duration.ofDays(1);

    private final Invocation invocation;
    private final ClusterStatus status;
    private final NodeStatus node;
    private final Instant since;
    private final String directory;
    private NodeHistory allHours;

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
        Set<String> taken = new HashSet<>();
        List<BundlePart> parts = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            parts.addAll(new NodeBundleParts(invocation, status, node, since, directory(node.id(), taken)).all());
        }
        return parts;
    }

    /** An id may be any text, and a node that never answered is known by its URL. */
    static String directory(String id, Set<String> taken) {
        String plain = id.replaceAll("[^A-Za-z0-9._-]+|^[.-]", "_");
        String stem = plain.substring(0, Math.min(plain.length(), DIRECTORY_LENGTH_MAX));
        String name = stem;
        for (int number = 2; !taken.add(name); number++) {
            name = stem + "-" + number;
        }
        return "nodes/" + name + "/";
    }

    private List<BundlePart> all() {
        return List.of(
                part("version.json", content -> content.document(ask(AgentClient::version))),
                part("health.json", content -> content.document(ask(AgentClient::health))),
                part("stats.json", content -> content.document(ask(AgentClient::stats))),
                part("config.json", content -> content.document(Redactor.settings(settings()))),
                part("metrics.txt", content -> content.text(ask(AgentClient::metrics))),
                part(
                        "threads.txt",
                        content ->
                                content.text(ask(AgentClient::threads, "thread dumps require version 1.2 or later"))),
                part("audit.jsonl", this::audit),
                part("events.jsonl", content -> allHours().events().forEach(content::entry)),
                part("minutes.csv", content -> table(recall(HistoryResolution.MINUTE, since), content)),
                part("hours.csv", content -> table(allHours(), content)),
                part("service.json", this::serviceState),
                part("agent.log", this::log));
    }

    private BundlePart part(String name, BundlePartSource source) {
        return new BundlePart(node.id(), directory, name, source);
    }

    private <T> T ask(Function<AgentClient, T> question) {
        return ask(question, "not supported by this agent version");
    }

    /** Also asks a node that counts as down: one that is merely slow has the most to tell. */
    private <T> T ask(Function<AgentClient, T> question, String withoutRoute) {
        if (node.http() == null) {
            throw missing("the node's address is unknown");
        }
        try {
            return question.apply(invocation.agentOf(status, node));
        } catch (AgentException refusal) {
            throw missing(refusal.errorCode() == ErrorCode.UNKNOWN_PATH ? withoutRoute : words(refusal));
        } catch (CtlException e) {
            throw RequestSender.isSilence(e)
                    ? missing("no response within " + HumanDuration.of(invocation.timeout()))
                    : e;
        }
    }

    private static String words(AgentException refusal) {
        return refusal.exitCode() == ExitCode.ACCESS_DENIED
                ? "access was denied (" + refusal.code() + "); use an administrator's token"
                : "the agent returned " + refusal.code();
    }

    /** Of a node that is down, what its next start would use. */
    private ConfigResponse settings() {
        return (node.isUp() ? Optional.<ConfigResponse>empty() : settingsOnMachine())
                .orElseGet(() -> ask(AgentClient::config));
    }

    private Optional<ConfigResponse> settingsOnMachine() {
        try {
            HostService service = service();
            return service.software()
                    .settings(service.settingsDirectory().resolve("config.yaml").toString());
        } catch (CtlException outOfReach) {
            return Optional.empty();
        }
    }

    private void audit(PartBuffer content) {
        List<AuditEntry> newestFirst = ask(agent -> NodeAuditLogReader.read(agent, since, AUDIT_ENTRIES_MAX));
        if (newestFirst.size() == AUDIT_ENTRIES_MAX) {
            content.shorten();
        }
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            content.entry(Redactor.request(newestFirst.get(i)));
        }
    }

    /** Whatever {@link #since} says: the usual days are what an unusual one is compared with. */
    private synchronized NodeHistory allHours() {
        if (allHours == null) {
            allHours = past(HistoryResolution.HOUR, Instant.EPOCH);
        }
        return told(allHours);
    }

    private NodeHistory recall(HistoryResolution step, Instant from) {
        return told(past(step, from));
    }

    private NodeHistory past(HistoryResolution step, Instant from) {
        return invocation
                .history(status, true)
                .of(node, new NodeHistoryQuery(step, from, Instant.now().plus(AHEAD_MAX)));
    }

    private static NodeHistory told(NodeHistory past) {
        if (past.missing().isPresent()) {
            throw missing(past.missing().get());
        }
        return past;
    }

    private static void table(NodeHistory past, PartBuffer content) {
        content.text(row("time", HistoryMetric::toString));
        for (HistorySample sample : past.samples()) {
            content.text(row(sample.time().toString(), measure -> Long.toString(sample.get(measure))));
        }
    }

    private static String row(String first, Function<HistoryMetric, String> cell) {
        return Arrays.stream(HistoryMetric.values()).map(cell).collect(Collectors.joining(",", first + ",", ""));
    }

    private void serviceState(PartBuffer content) {
        ServiceStatus found = service().status();
        content.document(new ServiceState(found.state().word(), found.pid().orElse(null), found.detail()));
    }

    private void log(PartBuffer content) {
        HostService service = service();
        AtomicInteger lines = new AtomicInteger();
        service.log(new LogQuery(Optional.of(Duration.between(since, Instant.now())), LOG_LINES_MAX, false), line -> {
            lines.incrementAndGet();
            content.text(line);
        });
        if (lines.get() >= LOG_LINES_MAX) {
            content.shorten();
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

    private static CtlException missing(String why) {
        return new CtlException(ExitCode.PARTIAL, why);
    }
}
