package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.RemovedHost;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.output.CtlException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the member that runs on a host, and chooses the ID of a host that has none. */
final class HostMatcher {
    private final Context context;
    private final ClusterStatus status;
    /** The HTTP addresses of the former members, by ID. */
    private final Map<String, String> removed = new TreeMap<>();

    private final Set<String> usedIds;

    HostMatcher(Context context, ClusterStatus status, AgentClient leader) {
        this.context = context;
        this.status = status;
        RemovedHost.list(leader, status)
                .forEach(host -> removed.put(host.id(), host.record().http()));
        leader.nodes().removed().forEach(node -> removed.put(node.id(), node.http()));
        usedIds = new HashSet<>(status.memberIds());
        usedIds.addAll(removed.keySet());
    }

    /** Compares the names first, so that an unchanged list needs no DNS. */
    Optional<NodeStatus> member(ListedHost host) {
        return member(host::hasNameIn).or(() -> member(host::isAnyOf));
    }

    private Optional<NodeStatus> member(Predicate<List<String>> matchesNames) {
        return status.members().stream()
                .filter(member -> matchesNames.test(names(member)))
                .findFirst();
    }

    private List<String> names(NodeStatus member) {
        Optional<String> ssh = context.node(member.id())
                .filter(entry -> !status.drift().hasMoved(member.id()))
                .flatMap(NodeEntry::ssh)
                .map(destination -> SshDestination.parse(destination).urlHost());
        return Stream.concat(hosts(member.address(), member.http()), ssh.stream())
                .toList();
    }

    private static Stream<String> hosts(String... addresses) {
        return Stream.of(addresses)
                .filter(address -> address != null && !address.isEmpty())
                .map(address -> Endpoint.parse(address).host());
    }

    /**
     * Reserves an ID that no current or former member has.
     *
     * @throws CtlException if the chosen ID is in use, or an administrator has removed the host's node
     */
    String newId(ListedHost host) {
        if (host.id() != null && usedIds.add(host.id())) {
            return host.id();
        }
        if (host.id() != null && status.member(host.id()).isPresent()) {
            throw CtlException.refused(
                    host.id() + " is a member on another host",
                    command("choose another ID, and then: raftkvctl remove %s", host.id()));
        }
        removed.forEach((id, http) -> {
            if (id.equals(host.id()) || host.isAnyOf(hosts(http).toList())) {
                throw CtlException.refused(
                        id + " was removed from the cluster",
                        command("stop listing %s, or add it again: raftkvctl replace %s", host.name(), id));
            }
        });
        String id = host.entry().id();
        for (int number = 1; !usedIds.add(id); number++) {
            id = "node" + number;
        }
        return id;
    }
}
