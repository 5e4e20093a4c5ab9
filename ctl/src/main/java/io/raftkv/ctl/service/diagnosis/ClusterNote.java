package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.PlacementStepText;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.TextStyle;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An informational note about a cluster condition that may be intentional. Notes affect neither the health verdict nor
 * the exit code.
 */
public record ClusterNote(String code, String evidence, String remedy) {
    private static final int INDENT = 5;

    /** Returns all notes that apply to the cluster. */
    public static List<ClusterNote> of(
            Context context, HostConnector hosts, AgentClientProvider agents, ClusterStatus status) {
        return Stream.of(
                        outdatedContext(status).stream(),
                        leaderZone(status).stream(),
                        unsecured(context, hosts, agents, status).stream())
                .flatMap(notes -> notes)
                .toList();
    }

    private static Optional<ClusterNote> leaderZone(ClusterStatus status) {
        Placement placement = status.placementOrDefault();
        return Optional.ofNullable(placement.next())
                .filter(step -> step.action() == PlacementAction.MOVE_LEADER
                        && placement.unfinishedSwap().isEmpty())
                .map(step -> new ClusterNote(
                        "LEADER_OUTSIDE_ZONE",
                        "the leader is outside the preferred zone " + placement.leaderZone() + "; "
                                + PlacementStepText.of(step),
                        step.reason() == PlacementReason.MANUAL_TRANSFER
                                ? command("raftkvctl cluster placement --leader-zone %s", placement.leaderZone())
                                : "raftkvctl cluster placement"));
    }

    public static Optional<ClusterNote> outdatedContext(ClusterStatus status) {
        return status.drift()
                .describe(status.name())
                .map(text -> new ClusterNote("CONTEXT_OUTDATED", text, ContextDrift.remedy(status.name())));
    }

    /**
     * Returns a note if the cluster is unsecured, judging by the identity that one node derives for the caller. Skips
     * playgrounds, which are unsecured by design, and contexts with a client certificate, which may be what granted
     * access.
     */
    private static List<ClusterNote> unsecured(
            Context context, HostConnector hosts, AgentClientProvider agents, ClusterStatus status) {

        if (context.tls().certificate().isPresent() || context.nodes().stream().anyMatch(hosts::isPlayground)) {
            return List.of();
        }
        return ResponsiveAgent.select(agents, status).stream()
                .limit(1)
                .filter(agent -> BestEffort.get(() -> agent.client().whoAmI().isAnybody())
                        .orElse(false))
                .map(agent -> new ClusterNote(
                        "OPEN",
                        "unsecured: anyone who can reach port "
                                + Endpoint.parse(agent.node().http()).port() + " can read and write",
                        "raftkvctl access enable"))
                .toList();
    }

    public void addTo(CommandReport report) {
        report.wrappedLine(INDENT, Cell.of("NOTE ", TextStyle.STRONG), evidence)
                .line(Cell.of("     try: ", TextStyle.FAINT), remedy);
    }
}
