package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.PlacementStepText;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl cluster placement}, which shows and changes the zones and spares. */
@Command(
        name = "placement",
        description = {
            "Show or change the members' zones, the spares and the leader's preferred zone.",
            "A spare is a nonvoter that the leader promotes when a voter has failed, or to spread the voters over the zones. Changes apply without a restart."
        },
        footer = {
            "raftkvctl cluster placement",
            "raftkvctl cluster placement --zone node1=a,node2=b,node3=c",
            "raftkvctl cluster placement --spare node4 --swap-after 10m"
        })
final class ClusterPlacementCommand extends SetupCommand {
    @Option(
            names = "--zone",
            paramLabel = "ID=ZONE",
            split = ",",
            description = "Set a member's zone. 'ID=' removes it.")
    private List<String> zones = List.of();

    @Option(
            names = "--spare",
            paramLabel = "ID",
            split = ",",
            description = "Make a nonvoter a spare, or a node that will join automatically.")
    private List<String> spares = List.of();

    @Option(names = "--no-spare", paramLabel = "ID", split = ",", description = "Make a spare an ordinary nonvoter.")
    private List<String> formerSpares = List.of();

    @Option(
            names = "--swap-after",
            paramLabel = "DURATION",
            description = "Time for which a voter must fail, or a spare be stable, before a swap (initially 5m).")
    private String swapAfter;

    @Option(
            names = "--leader-zone",
            paramLabel = "ZONE",
            description = "Zone to which leadership returns. An empty value removes the preference.")
    private String leaderZone;

    /** The changes in order, by their descriptions. */
    private final Map<String, Runnable> steps = new LinkedHashMap<>();
    /** The descriptions of the steps that are already in effect. */
    private final Set<String> done = new HashSet<>();

    @Override
    protected boolean isMutating() {
        return super.isMutating()
                && Stream.of("--zone", "--spare", "--no-spare", "--swap-after", "--leader-zone")
                        .anyMatch(this::isGiven);
    }

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        if (status.members().isEmpty()) {
            throw new CtlException(ExitCode.UNHEALTHY, "no node reports the members", "raftkvctl status");
        }
        PlacementClient records = new PlacementClient(invocation.client());
        List<String> consequences = new ArrayList<>();
        Map<String, String> zonesAfter = planZones(status, records);
        ZoneTolerance.warning(status, status.voterIds(), zonesAfter).ifPresent(consequences::add);
        planSpares(status, records);
        planSettings(status, zonesAfter, records);
        if (leaderZone != null
                && !leaderZone.isEmpty()
                && status.voterIds().stream().noneMatch(id -> leaderZone.equals(zonesAfter.get(id)))) {
            invocation.warn("no voter is in zone " + leaderZone + ", so the preference has no effect now");
        }
        if (steps.isEmpty()) {
            return Change.readOnly(invocation, report(status));
        }
        if (status.hasLeader()) { // another node's view may be out of date
            steps.keySet().removeAll(done);
        }
        Plan plan = new Plan("Change the placement of " + status.name(), List.copyOf(steps.keySet()), consequences);
        return Change.of(invocation, plan.unless(steps.isEmpty()), Consent.IF_PROTECTED, () -> {
            steps.values().forEach(Runnable::run);
            steps.keySet().forEach(invocation.output()::done);
            return report(invocation.clusterProbe().collect());
        });
    }

    private void addStep(boolean inEffect, String description, Runnable step) {
        steps.put(description, step);
        if (inEffect) {
            done.add(description);
        }
    }

    private Map<String, String> planZones(ClusterStatus status, PlacementClient records) {
        Map<String, String> after = new HashMap<>(status.placementOrDefault().zones());
        for (String assignment : zones) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2) {
                throw CtlException.usage("--zone " + assignment + " names no node", "--zone ID=ZONE");
            }
            NodeStatus member = MemberChangePlanner.member(status, parts[0]);
            String zone = ZoneName.requireValid(parts[1]);
            String previous = after.getOrDefault(member.id(), "");
            after.compute(member.id(), (id, before) -> zone.isEmpty() ? null : zone);
            addStep(
                    zone.equals(previous),
                    zone.isEmpty() ? "remove the zone of " + member.id() : "place " + member.id() + " in zone " + zone,
                    () -> records.setZone(member.id(), member.address(), zone));
        }
        zones.forEach(assignment -> ZoneName.requireSameSpelling(assignment.split("=", 2)[1], after.values()));
        return after;
    }

    private void planSpares(ClusterStatus status, PlacementClient records) {
        Placement placement = status.placementOrDefault();
        for (String id : spares) {
            OptionValueParser.parse("--spare", () -> ValueParsers.nodeId(id));
            if (status.member(id)
                    .filter(node -> node.isVoter() || node.isChanging())
                    .isPresent()) {
                throw CtlException.refused(
                        id + " is a voter or is being promoted, and only a nonvoter can be a spare",
                        "add a node: raftkvctl join NEW_ID HOST --install --spare");
            }
            addStep(
                    status.isSpare(id) || placement.absentSpares().contains(id),
                    "make " + id + " a spare"
                            + (status.member(id).isPresent() ? "" : " when it joins; it is not a member now"),
                    () -> records.setSpare(id, true));
        }
        for (String id : formerSpares) {
            boolean marked = status.isSpare(id) || records.isMarkedAsSpare(id);
            if (!marked) {
                MemberChangePlanner.member(status, id);
            }
            addStep(
                    !marked && !spares.contains(id),
                    "do not use " + id + " as a spare",
                    () -> records.setSpare(id, false));
        }
    }

    private void planSettings(ClusterStatus status, Map<String, String> zonesAfter, PlacementClient records) {
        Placement placement = status.placementOrDefault();
        String current = Objects.requireNonNullElse(placement.leaderZone(), "");
        if (swapAfter != null) {
            Duration delay = OptionValueParser.duration("--swap-after", swapAfter);
            if (delay.compareTo(PlacementRecords.SWAP_AFTER_MIN) < 0) {
                throw CtlException.usage("--swap-after must be at least 1s");
            }
            addStep(
                    delay.toMillis() == placement.swapAfterMs(),
                    "swap a voter after it has failed for " + HumanDuration.format(delay),
                    () -> records.setSwapAfter(delay));
        }
        if (ZoneName.requireValid(leaderZone) != null) {
            if (!leaderZone.isEmpty() && !zonesAfter.containsValue(leaderZone)) {
                throw CtlException.notFound("no member is in zone " + leaderZone, "add --zone ID=" + leaderZone);
            }
            addStep(
                    leaderZone.equals(current) && !records.isLeaderChosen(status.term()),
                    leaderZone.isEmpty()
                            ? "prefer no zone for the leader"
                            : "prefer zone " + leaderZone + " for the leader",
                    () -> records.setLeaderZone(leaderZone));
        }
    }

    private static CommandReport report(ClusterStatus status) {
        Placement placement = status.placementOrDefault();
        Table table = Table.withHeadings("NODE", "ROLE", "ZONE");
        CommandReport report = CommandReport.of("Placement", placement).table(table);
        for (NodeStatus node : status.members()) {
            table.row(
                    node.id(),
                    node.isVoter() ? "voter" : status.isSpare(node.id()) ? "spare" : "nonvoter",
                    placement.zones().get(node.id()));
            report.name(node.id());
        }
        report.line("waiting period: " + HumanDuration.formatMillis(placement.swapAfterMs()))
                .line("leader's preferred zone: " + Objects.requireNonNullElse(placement.leaderZone(), "none"));
        if (!placement.absentSpares().isEmpty()) {
            report.line("spares that have not joined: " + String.join(", ", placement.absentSpares()));
        }
        ZoneTolerance.current(status).ifPresent(zones -> report.line("the cluster " + zones.describe()));
        return placement.next() == null ? report : report.line("next: " + PlacementStepText.of(placement.next()));
    }
}
