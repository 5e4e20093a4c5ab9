package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.ZoneTolerance;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the steps of {@code cluster apply}, one listed host at a time. */
final class HostListPlanner {
    private final Invocation invocation;
    private final ClusterStatus status;
    private final Optional<AgentPackage> agent;
    private final HostMatcher matcher;
    private final PlacementClient records;

    /** The changes of existing members, by their descriptions. They precede the joins. */
    private final Map<String, Runnable> updates = new LinkedHashMap<>();

    private final Map<String, Change> joins = new LinkedHashMap<>();
    private final Map<String, String> hostsByMember = new HashMap<>();
    private final Map<String, CtlException> refusalsByHost = new LinkedHashMap<>();
    private final Map<String, String> zonesAfter;
    private final List<String> newVoters = new ArrayList<>();
    /** The listed members whose vote differs from the list. */
    private final List<String> promoted = new ArrayList<>();

    private final List<String> demoted = new ArrayList<>();

    private record Applied(String cluster, List<String> changes, Set<String> skipped) {}

    HostListPlanner(Invocation invocation, ClusterStatus status, Optional<AgentPackage> agent) {
        this.invocation = invocation;
        this.status = status;
        this.agent = agent;
        this.matcher = new HostMatcher(invocation.context(), status, invocation.agentOf(status.requireLeader()));
        this.records = new PlacementClient(invocation.client());
        this.zonesAfter = new HashMap<>(status.placementOrDefault().zones());
    }

    /** A list without any member was written for another cluster, whose new hosts must not join this one. */
    void requireAnyMember(List<ListedHost> hosts) {
        if (hosts.stream().allMatch(host -> matcher.member(host).isEmpty())) {
            throw CtlException.refused(
                    "none of the listed hosts is a member of " + status.name() + "; nothing was changed",
                    "select the cluster that the list describes, or also list the members: raftkvctl cluster nodes");
        }
    }

    /** @param nested the invocation in which the host joins, if it is not a member */
    void plan(ListedHost host, Invocation nested) throws IOException {
        Optional<NodeStatus> member = matcher.member(host);
        if (member.isPresent()) {
            planUpdate(host, member.get());
            return;
        }
        try {
            planJoin(host, matcher.newId(host), nested);
        } catch (CtlException refusal) {
            refusalsByHost.put(host.name(), refusal);
        }
    }

    private void planUpdate(ListedHost host, NodeStatus member) {
        String id = member.id();
        String other = hostsByMember.put(id, host.name());
        if (other != null) {
            throw CtlException.usage(
                    other + " and " + host.name() + " are both the host of " + id, "list each host once");
        }
        if (!member.replicates()) {
            invocation.warn(id + " is a member, but is not working; for the cause: raftkvctl doctor");
        }
        if (host.zone() != null && !host.zone().equals(zonesAfter.getOrDefault(id, ""))) {
            updates.put(
                    "change the zone of " + id + " from '" + zonesAfter.getOrDefault(id, "") + "' to '" + host.zone()
                            + "'",
                    () -> records.setZone(id, member.address(), host.zone()));
            setZone(id, host.zone());
        }
        if (member.isChanging()) {
            return;
        }
        if (host.spare() == member.isVoter()) {
            (host.spare() ? promoted : demoted).add(id);
        } else if (host.spare() && !status.isSpare(id)) {
            updates.put("make " + id + " a spare", () -> records.setSpare(id, true));
        }
    }

    private void planJoin(ListedHost host, String id, Invocation nested) throws IOException {
        String address = NewHostOptions.raftAddress(host.name());
        NodeEntry entry = NewHostOptions.entry(
                id, Endpoint.parse(host.entry().http()), host.entry().ssh().orElseThrow());
        NewMemberPlacement placement = new NewMemberPlacement(id, address, host.spare(), host.spare(), host.zone());
        joins.put(
                "install " + id + " on " + host.name() + ", and add it as a " + (host.spare() ? "spare" : "voter")
                        + (host.zone() == null ? "" : " in zone '" + host.zone() + "'"),
                new HostJoin(nested, new NamedHost(entry, address, agent), placement, true).change(status));
        if (!host.spare()) {
            newVoters.add(id);
        }
        setZone(id, host.zone());
    }

    private void setZone(String id, String zone) {
        zonesAfter.compute(id, (any, before) -> zone == null || zone.isEmpty() ? null : zone);
    }

    Change change(boolean acceptLowerTolerance) {
        reportDifferencesThatRemain();
        List<String> steps = Stream.concat(updates.keySet().stream(), joins.keySet().stream())
                .toList();
        Optional<String> lowerTolerance =
                ZoneTolerance.warning(status, intendedVoters(), zonesAfter).filter(any -> !steps.isEmpty());
        List<String> consequences = new ArrayList<>(lowerTolerance.stream().toList());
        if (!newVoters.isEmpty()) {
            consequences.add(MemberChangePlanner.describeQuorumChange(status, newVoters.size()));
        }
        Plan plan =
                new Plan("Apply the list of hosts to " + status.name(), steps, consequences).unless(steps.isEmpty());
        Change.Action<ExitCode> action = () -> {
            updates.values().forEach(Runnable::run);
            for (Change join : joins.values()) {
                join.runAsStep();
            }
            CommandReport report =
                    CommandReport.of("HostsApplied", new Applied(status.name(), steps, refusalsByHost.keySet()));
            steps.forEach(invocation::success);
            return conclude(report.line(status.name(), steps.isEmpty() ? " is unchanged" : " was changed"));
        };
        return Change.printing(invocation, plan, Consent.ALWAYS, action)
                .preview(() -> conclude(plan.report()))
                .unlessConfirmed(() -> joins.values().forEach(Change::discard))
                .hazard(
                        Hazard.LOWER_TOLERANCE,
                        acceptLowerTolerance,
                        lowerTolerance.map(warning -> warning + ". The plan is to " + String.join("; ", steps)),
                        "correct the zones");
    }

    /** Omits a failed voter that is no longer listed, so that its replacement can join its zone. */
    private List<String> intendedVoters() {
        Stream<String> staying = status.voterIds().stream()
                .filter(id ->
                        hostsByMember.containsKey(id) || status.require(id).replicates());
        return Stream.concat(staying, newVoters.stream()).toList();
    }

    /** A list cannot show whether a swap was deliberate, so votes and removals are left to an administrator. */
    private void reportDifferencesThatRemain() {
        for (int i = 0; i < demoted.size(); i++) {
            String insteadOf = i < promoted.size() ? command(" --instead-of %s", promoted.get(i)) : "";
            invocation.warn(demoted.get(i) + " is listed as a voter, but stays a nonvoter; to promote it: "
                    + command("raftkvctl promote %s", demoted.get(i)) + insteadOf);
        }
        promoted.stream()
                .skip(demoted.size())
                .forEach(id -> invocation.warn(id + " is listed as a spare, but stays a voter"));
        if (refusalsByHost.isEmpty()) { // otherwise, a refused host may be such a member under another name
            status.memberIds().stream()
                    .filter(id -> !hostsByMember.containsKey(id))
                    .forEach(id -> invocation.warn(id + " is a member, but is not listed; list its host "
                            + Endpoint.parse(status.require(id).address()).host()
                            + command(", or remove it: raftkvctl remove %s", id)));
        }
    }

    private ExitCode conclude(CommandReport report) {
        invocation.print(report);
        if (refusalsByHost.isEmpty()) {
            return ExitCode.OK;
        }
        List<String> problems = new ArrayList<>();
        refusalsByHost.forEach((host, refusal) -> problems.add(host + " cannot be added: " + refusal.getMessage()));
        List<String> remedies = refusalsByHost.values().stream()
                .flatMap(refusal -> refusal.remedy().stream())
                .distinct()
                .toList();
        throw new CtlException(
                ExitCode.PARTIAL, String.join("; ", problems), remedies.isEmpty() ? null : String.join("\n", remedies));
    }
}
