package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.context.NodeEntry;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A host of a lost cluster that {@code recover cluster} rebuilt elsewhere. Its agent does not know the new nodes'
 * addresses, so it is not fenced automatically if it returns.
 *
 * @param http the agent's base URL
 * @param location the SSH host, the service and the data directory
 */
public record FormerHost(String http, HostRecord location) {
    /** Uses the URL's host name if the entry has no SSH destination. */
    public static FormerHost of(NodeEntry node) {
        Endpoint endpoint = Endpoint.parse(node.http());
        return new FormerHost(
                endpoint.toString(),
                HostRecord.of(node, null)
                        .orElseGet(() -> new HostRecord(
                                null,
                                endpoint.host().replaceAll("[\\[\\]]", ""),
                                null,
                                node.serviceName(),
                                node.dataDirectory().toString(),
                                null,
                                null,
                                null)));
    }

    public String name() {
        return location.host();
    }

    public static String names(List<FormerHost> hosts, String separator) {
        return hosts.stream().map(FormerHost::name).collect(Collectors.joining(separator));
    }

    /** Returns the command that fences the hosts. The command prompts for confirmation. */
    public static String fenceCommand(String context, List<FormerHost> hosts) {
        return command(
                "raftkvctl recover fence %s --context %s",
                hosts.stream().map(FormerHost::name).toList(), context);
    }
}
