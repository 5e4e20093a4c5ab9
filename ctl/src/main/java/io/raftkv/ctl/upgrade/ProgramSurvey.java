package io.raftkv.ctl.upgrade;

import io.raftkv.api.ExitCode;
import io.raftkv.api.NodeApi.ProgramFormats;
import io.raftkv.api.NodeApi.VersionResponse;
import io.raftkv.api.TokenApi;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.client.EarlierAgents;
import io.raftkv.ctl.cluster.AtOnce;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.hosts.AgentPackage;
import io.raftkv.ctl.hosts.HostException;
import io.raftkv.ctl.hosts.Software;
import io.raftkv.ctl.hosts.Software.ProgramReport;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Progress;
import io.raftkv.ctl.upgrade.ProgramSurvey.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Finds out on every node whether another program would start there, before any node is stopped: with the node's own
 * configuration, and with the formats of its data.
 */
final class ProgramSurvey {
    private static final Duration COPY_MAX = Duration.ofMinutes(10);

    private final Invocation invocation;
    private final ClusterStatus status;

    ProgramSurvey(Invocation invocation, ClusterStatus status) {
        this.invocation = invocation;
        this.status = status;
    }

    /**
     * One program for another, on one node.
     *
     * @param from mark of the program that is there
     * @param to mark of the one that takes its place
     * @param running version that the node runs; {@code null} for one that does not answer
     */
    record Exchange(String node, String from, String to, String running, String version, String revision) {
        boolean isNeeded() {
            return !from.equals(to);
        }
    }

    /**
     * @param oneWay in words, what the programs that are there now could not read any more; empty when the way back is
     *     open
     * @param onRequest formats that the new programs write once a client uses what needs them, and that those which are
     *     there now do not read
     * @param exceptions to the rules of the hosts, each with the nodes that it concerns
     */
    record Findings(
            List<Exchange> exchanges,
            Optional<String> oneWay,
            Map<String, Integer> onRequest,
            List<String> exceptions) {
        Findings {
            onRequest = Map.copyOf(onRequest);
            exceptions = List.copyOf(exceptions);
            exchanges = List.copyOf(exchanges);
        }
    }

    /** Brings the package to all these nodes, and asks its program there. */
    Findings ofPackage(List<String> nodes, AgentPackage brought) {
        Duration timeout = invocation.givenTimeout().orElse(COPY_MAX);
        return look(nodes, "copying " + brought.name() + " to the nodes", software -> software.bring(brought, timeout));
    }

    /** Of the programs that the nodes had before their last upgrade. */
    Findings ofPrevious(List<String> nodes) {
        return look(
                nodes,
                "checking the previous versions",
                software -> software.previous().orElse(""));
    }

    private Findings look(List<String> nodes, String what, Function<Software, String> target) {
        List<Exchange> exchanges;
        Map<String, String> unreadable = new ConcurrentSkipListMap<>();
        Map<String, Integer> onRequest = new ConcurrentSkipListMap<>();
        try (Progress progress = invocation.output().waiting(what)) {
            exchanges = AtOnce.each(nodes, node -> {
                Exchange exchange = look(node, target, unreadable, onRequest);
                progress.note(node + " is ready");
                return exchange;
            });
        }
        Optional<String> oneWay = unreadable.isEmpty()
                ? Optional.empty()
                : Optional.of("NO ROLLBACK: once the new version has written data on a node, the previous"
                        + " version cannot read the node's " + String.join(", ", unreadable.values()));
        return new Findings(exchanges, oneWay, onRequest, exceptions(exchanges));
    }

    private List<String> exceptions(List<Exchange> exchanges) {
        Map<String, String> nodesByWords = new TreeMap<>();
        for (Exchange exchange : exchanges) {
            if (exchange.isNeeded()) {
                software(exchange.node())
                        .exceptions(exchange.to())
                        .forEach(words ->
                                nodesByWords.merge(words, exchange.node(), (some, more) -> some + ", " + more));
            }
        }
        return nodesByWords.entrySet().stream()
                .map(each -> each.getValue() + ": " + each.getKey())
                .toList();
    }

    private Software software(String node) {
        return invocation.hosts().service(UpgradeKind.entry(invocation, node)).software();
    }

    private Exchange look(
            String node,
            Function<Software, String> target,
            Map<String, String> unreadable,
            Map<String, Integer> onRequest) {
        Software software = software(node);
        String from = software.installed()
                .orElseThrow(() -> new CtlException(
                        ExitCode.REFUSED,
                        node + ": no agent is installed in /usr/lib/raftkv-agent or /usr/local/bin/kvstore",
                        "install the package there first (agent/docs/install.md)"));
        String to = target.apply(software);
        Optional<NodeStatus> seen = status.node(node).filter(NodeStatus::isUp);
        if (to.isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    node + " has no previous version to roll back to",
                    "install that version from a package: raftkvctl upgrade run --package FILE " + node);
        }
        software.keep();
        ProgramReport report = software.examine(to);
        ProgramFormats program = report.program();
        if (!report.problems().isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    node + ": raftkv-agent " + program.version() + " would not start with the node's configuration: "
                            + report.problems().get(0),
                    "fix the configuration first: it must be valid for both versions");
        }
        Optional<VersionResponse> running =
                seen.map(each -> invocation.client().at(each.http()).version());
        running.ifPresent(now -> compare(node, now, program, unreadable));
        if (!from.equals(to) && !program.onRequest().isEmpty()) {
            onRequest.putAll(unreadBy(software, from, program.onRequest()));
        }
        return new Exchange(
                node,
                from,
                to,
                running.map(VersionResponse::version).orElse(null),
                program.version(),
                program.revision());
    }

    /** A running agent tells only what it writes, so its program is asked what it reads. */
    private static Map<String, Integer> unreadBy(Software software, String mark, Map<String, Integer> formats) {
        Map<String, Integer> unread = new TreeMap<>(formats);
        try {
            ProgramFormats earlier = software.examine(mark).program();
            unread.entrySet().removeIf(format -> earlier.reads(format.getKey(), format.getValue()));
        } catch (HostException broken) {
            // An upgrade may be what mends it; nobody can count on going back to it.
        }
        return unread;
    }

    /**
     * Refuses a program that cannot read what a node has written since clients began to use ttl or sessions.
     *
     * @param isRead by that program: a format and its version
     * @param program for people
     */
    static void requireUnused(String node, VersionResponse now, BiPredicate<String, Integer> isRead, String program) {
        EarlierAgents.TIMED_FORMATS.forEach((format, timed) -> {
            if (now.formats().getOrDefault(format, 0) >= timed && !isRead.test(format, timed)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "a TTL or a session has been used in this cluster, so " + program + " cannot read the data on "
                                + node + ", even if you delete those keys",
                        "stay on this version, or create a new cluster with the earlier version and"
                                + " load it with kv export and kv import, or from a backup taken before the"
                                + " first TTL or session was used (runbook page upgrade)");
            }
        });
    }

    static void compare(String node, VersionResponse now, ProgramFormats next, Map<String, String> unreadable) {
        // First, so that nobody revokes all tokens for a way back that is closed anyway.
        requireUnused(node, now, next::reads, "raftkv-agent " + next.version());
        now.formats().forEach((format, written) -> {
            if (!next.reads(format, written)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        node + " writes version " + written + " of the format '" + format + "', which raftkv-agent "
                                + next.version() + " cannot read",
                        format.equals(TokenApi.FORMAT)
                                ? "that version does not support tokens: run raftkvctl token list, then"
                                        + " token revoke for each token (runbook page access)"
                                : "use an intermediate version, or restore a backup with the target"
                                        + " version (runbook page restore)");
            }
            int writes = next.formats().get(format);
            if (writes > written) {
                unreadable.put(format, format + " (format version " + writes + ")");
            }
        });
    }
}
