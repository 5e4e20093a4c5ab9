package io.raftkv.ctl.feature.upgrade;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.node.BinaryFormats;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.client.LegacyHealthParser;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.AgentBinaryReport;
import io.raftkv.ctl.base.host.AgentInstallation;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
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
final class UpgradePreflight {
    private static final Duration COPY_MAX = Duration.ofMinutes(10);

    private final Invocation invocation;
    private final ClusterStatus status;

    UpgradePreflight(Invocation invocation, ClusterStatus status) {
        this.invocation = invocation;
        this.status = status;
    }

    /** Brings the package to all these nodes, and asks its program there. */
    UpgradePreflightResult ofPackage(List<String> nodes, AgentPackage brought) {
        Duration timeout = invocation.givenTimeout().orElse(COPY_MAX);
        return look(nodes, "copying " + brought.name() + " to the nodes", software -> software.bring(brought, timeout));
    }

    /** Of the programs that the nodes had before their last upgrade. */
    UpgradePreflightResult ofPrevious(List<String> nodes) {
        return look(
                nodes,
                "checking the previous versions",
                software -> software.previous().orElse(""));
    }

    private UpgradePreflightResult look(List<String> nodes, String what, Function<AgentInstallation, String> target) {
        List<BinaryReplacement> exchanges;
        Map<String, String> unreadable = new ConcurrentSkipListMap<>();
        Map<String, Integer> onRequest = new ConcurrentSkipListMap<>();
        try (ProgressBar progress = invocation.output().waiting(what)) {
            exchanges = Parallel.each(nodes, node -> {
                BinaryReplacement exchange = look(node, target, unreadable, onRequest);
                progress.note(node + " is ready");
                return exchange;
            });
        }
        Optional<String> oneWay = unreadable.isEmpty()
                ? Optional.empty()
                : Optional.of("NO ROLLBACK: once the new version has written data on a node, the previous"
                        + " version cannot read the node's " + String.join(", ", unreadable.values()));
        return new UpgradePreflightResult(exchanges, oneWay, onRequest, exceptions(exchanges));
    }

    private List<String> exceptions(List<BinaryReplacement> exchanges) {
        Map<String, String> nodesByWords = new TreeMap<>();
        for (BinaryReplacement exchange : exchanges) {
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

    private AgentInstallation software(String node) {
        return invocation
                .hosts()
                .service(UpgradeOperation.entry(invocation, node))
                .software();
    }

    private BinaryReplacement look(
            String node,
            Function<AgentInstallation, String> target,
            Map<String, String> unreadable,
            Map<String, Integer> onRequest) {
        AgentInstallation software = software(node);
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
        AgentBinaryReport report = software.examine(to);
        BinaryFormats program = report.program();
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
        return new BinaryReplacement(
                node,
                from,
                to,
                running.map(VersionResponse::version).orElse(null),
                program.version(),
                program.revision());
    }

    /** A running agent tells only what it writes, so its program is asked what it reads. */
    private static Map<String, Integer> unreadBy(
            AgentInstallation software, String mark, Map<String, Integer> formats) {
        Map<String, Integer> unread = new TreeMap<>(formats);
        try {
            BinaryFormats earlier = software.examine(mark).program();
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
        LegacyHealthParser.TIMED_FORMATS.forEach((format, timed) -> {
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

    static void compare(String node, VersionResponse now, BinaryFormats next, Map<String, String> unreadable) {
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
