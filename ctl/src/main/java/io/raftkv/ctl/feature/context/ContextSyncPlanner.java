package io.raftkv.ctl.feature.context;

import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FormerMember;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.cluster.InventoryEditor;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Plans one update of a context from its cluster's membership and host records, which are untrusted input. */
final class ContextSyncPlanner {
    private static final Pattern NODE_ID = Pattern.compile("\\w[\\w.-]{0,62}");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[\\d.]+|::1");

    private final Context context;
    private final ClusterInventory cluster;
    private final List<NodeEntry> changed = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    ContextSyncPlanner(Context context, ClusterInventory cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** @param keepHosts whether the inventory's entries take precedence over the host records */
    ContextSyncPlan plan(boolean keepHosts) {
        ClusterStatus status = cluster.status();
        for (NodeStatus member : status.members()) {
            if (!keepHosts || context.node(member.id()).isEmpty()) {
                planMember(member);
            }
        }
        cluster.inUse().stream()
                .filter(host -> context.node(host.id()).isEmpty())
                .forEach(host -> addChange(host.entry(context), "recorded at its removal"));
        List<String> removed = context.nodes().stream()
                .map(NodeEntry::id)
                .filter(id -> status.member(id).isEmpty())
                .filter(id -> cluster.inUse().stream().map(RemovedHost::id).noneMatch(id::equals))
                .toList();
        removed.forEach(id -> steps.add("remove " + id + ", which is not a member"));
        List<String> endpoints = new ArrayList<>(context.endpoints());
        for (FormerMember former : status.drift().removed()) {
            if (context.node(former.id()).isEmpty()
                    && endpoints.removeIf(url -> Endpoint.parse(url)
                            .equals(Endpoint.parse(former.node().http())))) {
                steps.add("remove the endpoint of " + former.id() + ", which is not a member");
            }
        }
        // A context needs at least one endpoint.
        if (endpoints.isEmpty()
                || (!removed.isEmpty() && removed.size() == context.nodes().size())) {
            endpoints.add(advertisedUrl(status.require(status.leader())));
        }
        Context updated = InventoryEditor.apply(
                context.withEndpoints(endpoints.stream().distinct().toList()), changed, removed);
        return new ContextSyncPlan(updated, steps, skipped, !changed.isEmpty());
    }

    private void planMember(NodeStatus member) {
        String id = member.id();
        if (!NODE_ID.matcher(id).matches() || member.http() == null) {
            skipped.add(id + " has no valid ID or HTTP address");
            return;
        }
        boolean moved = cluster.status().drift().hasMoved(id);
        Optional<NodeEntry> current = context.node(id);
        Optional<ClusterRecord<HostRecord>> record = cluster.recordOf(member);
        if (!moved
                && current.filter(entry -> record.isEmpty() || entry.isLocal()).isPresent()) {
            return;
        }
        HostRecord host = record.map(ClusterRecord::value).orElseGet(() -> assumedHost(member));
        if (host.invalidField().isPresent()) {
            skipped.add("the cluster reports an invalid " + host.invalidField().get() + " for " + id);
        } else if (record.isEmpty() && LOOPBACK.matcher(host.host()).matches()) {
            skipped.add(id + " has no host record and advertises a loopback address");
        } else {
            NodeEntry entry = entry(
                    member,
                    host,
                    current.filter(known -> !moved).map(NodeEntry::http).orElseGet(() -> advertisedUrl(member)));
            addChange(
                    entry,
                    record.map(found -> "recorded by " + found.updatedBy()).orElse("assumed from the node's address"));
        }
    }

    private void addChange(NodeEntry entry, String origin) {
        Optional<String> before = context.node(entry.id()).map(ContextSyncPlanner::describe);
        if (!before.equals(Optional.of(describe(entry)))) {
            changed.add(entry);
            steps.add(before.map(old -> "change " + entry.id() + " from " + old + " to ")
                            .orElse("add " + entry.id() + ": ")
                    + describe(entry) + " (" + origin + ")");
        }
    }

    /** Returns the entry that supplies this administrator's login name and use of sudo. */
    private Optional<NodeEntry> template(String id) {
        return Stream.concat(context.node(id).stream(), context.nodes().stream())
                .filter(entry -> entry.ssh().isPresent())
                .findFirst();
    }

    private HostRecord assumedHost(NodeStatus member) {
        Optional<NodeEntry> template = template(member.id());
        return new HostRecord(
                member.address(),
                Endpoint.parse(member.http()).host().replaceAll("[\\[\\]]", ""),
                template.flatMap(NodeEntry::ssh)
                        .map(ssh -> SshDestination.parse(ssh).port())
                        .orElse(null),
                template.flatMap(NodeEntry::service).orElse(NodeEntry.SERVICE),
                template.flatMap(NodeEntry::dataDir)
                        .orElse(NodeEntry.DATA_DIRECTORY)
                        .toString(),
                null,
                null,
                null);
    }

    private NodeEntry entry(NodeStatus member, HostRecord host, String http) {
        Optional<NodeEntry> template = template(member.id());
        String user = template.flatMap(NodeEntry::ssh)
                .map(ssh -> SshDestination.parse(ssh).user())
                .orElse(null);
        return new NodeEntry(
                member.id(),
                http,
                Optional.of(new SshDestination(user, host.host(), host.port()).toString()),
                Optional.of(host.service()).filter(service -> !service.equals(NodeEntry.SERVICE)),
                Optional.of(Path.of(host.dataDir())).filter(directory -> !directory.equals(NodeEntry.DATA_DIRECTORY)),
                template.map(NodeEntry::sudo).orElse(true));
    }

    /** Returns the member's URL. A context that uses only HTTPS never receives a plaintext endpoint. */
    private String advertisedUrl(NodeStatus member) {
        Endpoint advertised = Endpoint.parse(member.http());
        boolean secure = advertised.secure()
                || context.endpoints().stream().map(Endpoint::parse).allMatch(Endpoint::secure);
        return new Endpoint(secure, advertised.host(), advertised.port()).toString();
    }

    /** Formats an entry in the syntax of {@code --node}, without default values. */
    static String describe(NodeEntry entry) {
        return "http=" + entry.http()
                + entry.ssh().map(ssh -> ",ssh=" + SshDestination.parse(ssh)).orElse("")
                + (entry.serviceName().equals(NodeEntry.SERVICE) ? "" : ",service=" + entry.serviceName())
                + (entry.dataDirectory().equals(NodeEntry.DATA_DIRECTORY) ? "" : ",data_dir=" + entry.dataDirectory())
                + (entry.sudo() ? ",sudo=true" : "");
    }
}
