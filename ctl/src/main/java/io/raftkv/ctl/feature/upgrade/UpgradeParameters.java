package io.raftkv.ctl.feature.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parameters of an upgrade, as stored in the journal.
 *
 * @param rollback true if {@code upgrade rollback} started the operation, and absent otherwise
 */
record UpgradeParameters(
        JsonNode nodes,
        List<BinaryReplacement> exchanges,
        String oneWay,
        Map<String, Integer> onRequest,
        Boolean rollback) {
    private static final String ROLLBACK_WARNING = "rollback becomes impossible once %s. Before that happens,"
            + " update the CLI on the hosts that create backups, because an older CLI cannot read the"
            + " later backups";

    UpgradeParameters {
        onRequest = onRequest == null ? Map.of() : Map.copyOf(onRequest); // absent in journals from version 1.1
        exchanges = List.copyOf(exchanges);
    }

    Optional<String> rollbackWarning() {
        return DowngradeBarrier.triggers(this::previousCanRead).map(ROLLBACK_WARNING::formatted);
    }

    boolean previousCanRead(String format, int version) {
        return version < onRequest.getOrDefault(format, Integer.MAX_VALUE);
    }

    boolean isDowngrade() {
        return Boolean.TRUE.equals(rollback)
                || exchanges.stream().anyMatch(each -> AgentVersions.isOlder(each.version(), each.running()));
    }

    RollingUpdatePlan rolling() {
        return RollingUpdatePlan.of(nodes);
    }

    BinaryReplacement of(String node) {
        return exchanges.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow();
    }
}
