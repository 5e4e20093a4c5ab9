package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.NodeArgument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Takes over another administrator's membership change. A new host and the deletion of data must be named on the command
 * line, and the new host's package and configuration are planned again.
 *
 * @param request the repeated command, or empty for {@code op resume} and {@code op abort}
 * @param raftAddress reads a node's Raft address from its host
 */
record MemberChangeAdoption(
        Context context,
        Cluster cluster,
        Optional<MemberChangeRequest> request,
        InstallationPlanner planner,
        Function<NodeEntry, String> raftAddress)
        implements Adoption {
    /** Plans the installation on a host, which may have been done in part. */
    @FunctionalInterface
    interface InstallationPlanner {
        AgentInstallSpec plan(NamedHost host, Optional<String> replaced, String recordedChecksum) throws IOException;
    }

    @Override
    public Optional<Remedy> missingInput(Operation recorded) {
        MemberChangeParameters change = recorded.parameters(MemberChangeParameters.class);
        Optional<JoiningNode> added =
                change.arrivals().stream().filter(node -> !node.comesBack()).findFirst();
        Optional<LeavingNode> leaving = change.departures().stream().findFirst();
        String old = leaving.map(node -> Adoption.argument(node.id(), "ID")).orElse("");
        if (namedHost().isEmpty() && added.isPresent()) {
            JoiningNode node = added.get();
            String host = Adoption.argument(node.id(), "NEW_ID") + " " + Adoption.argument(node.address(), "HOST")
                    + " --http " + Adoption.argument(node.place().http(), "URL");
            return Adoption.repeat(
                    leaving.isEmpty()
                            ? "join " + host + " --install"
                            : "replace " + old + " " + host + (leaving.get().place() == null ? "" : " --wipe"),
                    recorded);
        }
        return request.isEmpty() && leaving.filter(LeavingNode::deletes).isPresent()
                ? Adoption.repeat("remove " + old + " --wipe --delete-data", recorded)
                : Optional.empty();
    }

    private Optional<NamedHost> namedHost() {
        return request.flatMap(MemberChangeRequest::host);
    }

    @Override
    public MemberChangeParameters parameters(Operation recorded) throws IOException {
        MemberChangeParameters change = recorded.parameters(MemberChangeParameters.class);
        RecordCheck check = new RecordCheck(recorded, context);
        check.require(change.arrivals().size() <= 1 && change.departures().size() <= 1, "the number of nodes");
        check.require(request.map(named -> named.covers(change)).orElse(true), "the nodes, --wipe or --delete-data");
        List<LeavingNode> departures =
                change.departures().stream().map(node -> departure(node, check)).toList();
        List<JoiningNode> arrivals = new ArrayList<>();
        for (JoiningNode node : change.arrivals()) {
            arrivals.add(arrival(node, change.leavingIds().stream().findFirst(), check));
        }
        return new MemberChangeParameters(
                context.name(), check.word(change.clusterId()), arrivals, departures, List.of());
    }

    private JoiningNode arrival(JoiningNode node, Optional<String> replaced, RecordCheck check) throws IOException {
        NodeEntry entry = namedHost().map(this::complete).orElseGet(() -> inventoryEntry(node.id(), check));
        check.require(entry.dataDirectory().equals(node.place().entry().dataDirectory()), "the data directory");
        namedHost()
                .ifPresent(host -> check.require(
                        host.address().equals(node.address())
                                && entry.http().equals(node.place().http()),
                        "the addresses " + node.address() + " and "
                                + node.place().http()));
        check.require(
                namedHost().isPresent()
                        || check.recorded().aborting()
                        || (node.outfit() != null && isMemberAt(node))
                        || raftAddress.apply(entry).equals(node.address()),
                "the address " + node.address());
        String aside = check.setAsidePath(entry, node.aside());
        return new JoiningNode(
                MemberLocation.of(entry),
                check.word(node.address()),
                check.word(node.instance()),
                aside,
                node.ran(),
                node.nonvoter(),
                node.comesBack(),
                node.bytes(),
                node.outfit() == null ? null : installation(node, entry, replaced, check),
                node.emptyMount());
    }

    private NodeEntry complete(NamedHost host) {
        return MemberChangePlanner.complete(
                host.entry(),
                context.node(host.entry().id())
                        .orElseGet(() -> NodeArgument.all(context).get(0)));
    }

    /** A reinstalled host has no configuration yet. */
    private boolean isMemberAt(JoiningNode node) {
        return cluster.status().member(node.id()).map(NodeStatus::address).equals(Optional.of(node.address()));
    }

    private AgentInstallSpec installation(
            JoiningNode node, NodeEntry entry, Optional<String> replaced, RecordCheck check) throws IOException {
        AgentInstallSpec recorded = node.outfit();
        String before = check.word(recorded.before());
        AgentInstallSpec planned = planner.plan(
                new NamedHost(entry, check.word(node.address()), namedHost().flatMap(NamedHost::agent)),
                replaced,
                check.word(recorded.mark()));
        // Another package must not be installed under an agent that may already be running.
        check.require(
                planned.mark().equals(recorded.mark())
                        || cluster.status().member(entry.id()).isEmpty(),
                "the package");
        return planned.replacing(before);
    }

    private LeavingNode departure(LeavingNode node, RecordCheck check) {
        if (node.place() == null) {
            return LeavingNode.untouched(check.word(node.id()));
        }
        NodeEntry entry = inventoryEntry(node.id(), check);
        return new LeavingNode(
                entry.id(),
                MemberLocation.of(entry),
                check.setAsidePath(entry, node.aside()),
                node.ran(),
                node.deletes(),
                node.deletesCredentials());
    }

    private NodeEntry inventoryEntry(String id, RecordCheck check) {
        NodeEntry entry = check.entry(id);
        cluster.status().requireCurrentHost(id);
        return entry;
    }
}
