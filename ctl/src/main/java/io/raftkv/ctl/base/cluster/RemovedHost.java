package io.raftkv.ctl.base.cluster;

import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.SshDestination;
import io.raftkv.ctl.base.output.CtlException;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The recorded host of a node that has left the cluster, and that the inventory may no longer list. */
public record RemovedHost(String id, HostRecord record) {
    private static final Pattern NODE_ID = Pattern.compile("\\w[\\w.-]{0,62}");
    private static final Pattern URL = Pattern.compile("https?://(?:\\w[\\w.-]*|\\[[0-9A-Fa-f:.]+]):\\d{1,5}");

    /** Returns the valid records whose ID and HTTP address no current member uses. The records are untrusted input. */
    public static List<RemovedHost> list(AgentClient leader, ClusterStatus status) {
        return new HostRecordClient(leader)
                .removals().entrySet().stream()
                        .map(removal -> new RemovedHost(
                                removal.getKey(), removal.getValue().value()))
                        .filter(RemovedHost::isValid)
                        .filter(host -> status.members().stream().noneMatch(host::isUsedBy))
                        .toList();
    }

    private boolean isValid() {
        try {
            return NODE_ID.matcher(id).matches()
                    && record.http() != null
                    && URL.matcher(record.http()).matches()
                    && endpoint().port() > 0
                    && (record.host() == null || record.invalidField().isEmpty());
        } catch (CtlException invalidUrl) {
            return false;
        }
    }

    private Endpoint endpoint() {
        return Endpoint.parse(record.http());
    }

    private boolean isUsedBy(NodeStatus member) {
        return member.id().equals(id)
                || (member.http() != null
                        && Endpoint.parse(member.http())
                                .authority()
                                .equals(endpoint().authority()));
    }

    /** Returns an inventory entry. Values that were not recorded, such as the login name, come from another entry. */
    public NodeEntry entry(Context context) {
        Optional<NodeEntry> template =
                context.nodes().stream().filter(node -> node.ssh().isPresent()).findFirst();
        Optional<SshDestination> login = template.flatMap(NodeEntry::ssh).map(SshDestination::parse);
        String user = login.map(SshDestination::user).orElse(null);
        SshDestination ssh = record.host() != null
                ? new SshDestination(user, record.host(), record.port())
                : new SshDestination(
                        user,
                        endpoint().host().replaceAll("[\\[\\]]", ""),
                        login.map(SshDestination::port).orElse(null));
        return new NodeEntry(
                id,
                record.http(),
                Optional.of(ssh.toString()),
                template.flatMap(NodeEntry::service),
                template.flatMap(NodeEntry::dataDir),
                template.map(NodeEntry::sudo).orElse(true));
    }

    /**
     * Queries the host's agent. No token is sent, because the address may have another owner by now.
     *
     * @return empty unless an agent responds that has this node's ID and obsolete data of this cluster
     */
    public Optional<OldAgentState> probe(Context context, ClusterStatus status, Duration timeout) {
        try (AgentClient agent =
                AgentClient.of(context.withEndpoints(List.of(record.http())), Optional.empty(), timeout)) {
            HealthResponse health = agent.health();
            Optional<ClusterTag> tag =
                    agent.cluster().filter(own -> own.clusterId().equals(status.clusterId()));
            if (tag.isEmpty() || !id.equals(health.nodeId())) {
                return Optional.empty();
            }
            if (health.problems().stream().anyMatch(RejoinAdvice::isNeeded)) {
                return Optional.of(OldAgentState.FENCED);
            }
            return tag.filter(own -> record.lostInEpoch() != null && own.epoch() < record.lostInEpoch())
                    .map(own -> OldAgentState.UNFENCED);
        } catch (CtlException unreachable) {
            return Optional.empty();
        }
    }
}
