package io.raftkv.ctl.service.audit;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.AgentClientProvider;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads a node's audit log through the agent's paginated API. */
public final class NodeAuditLogReader {
    private static final int PAGE_SIZE = 500;

    private NodeAuditLogReader() {}

    /**
     * @param until the exclusive end time, or {@code null} for no limit
     * @throws CtlException if the node is down or does not respond
     */
    public static List<AuditEntry> read(
            AgentClientProvider agents,
            ClusterStatus status,
            NodeStatus node,
            Instant since,
            Instant until,
            int limit) {
        if (!node.isUp() || node.http() == null) {
            throw new CtlException(ExitCode.FAILURE, "it " + node.describeOutage());
        }
        return read(agents.agentOf(status, node), since, until, limit);
    }

    /**
     * @param agent the client for a single node
     * @param limit the maximum number of entries; the newest are returned
     * @throws CtlException if the node does not respond
     */
    public static List<AuditEntry> read(AgentClient agent, Instant since, int limit) {
        return read(agent, since, null, limit);
    }

    private static List<AuditEntry> read(AgentClient agent, Instant since, Instant end, int limit) {
        Set<AuditEntry> collected = new LinkedHashSet<>();
        Instant until = end;
        while (true) {
            AuditResponse page = agent.audit(since, until, Math.min(PAGE_SIZE, limit));
            boolean added = collected.addAll(page.entries());
            if (!page.more() || !added || collected.size() >= limit) {
                break;
            }
            // Entries with the same timestamp may span a page boundary, so request the last millisecond again.
            until = Instant.parse(page.entries().get(page.entries().size() - 1).time())
                    .plusMillis(1);
        }
        List<AuditEntry> entries = new ArrayList<>(collected);
        return entries.subList(0, Math.min(limit, entries.size()));
    }
}
