package io.raftkv.ctl.feature.upgrade;

import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.util.List;

/**
 * The parameters of an upgrade, as stored in the journal.
 *
 * @param rollback true if {@code upgrade rollback} started the operation, and absent otherwise
 */
record UpgradeParameters(RollingUpdatePlan nodes, List<BinaryReplacement> exchanges, String oneWay, Boolean rollback) {
    UpgradeParameters {
        exchanges = List.copyOf(exchanges);
    }

    boolean isDowngrade() {
        return Boolean.TRUE.equals(rollback)
                || exchanges.stream().anyMatch(each -> AgentVersions.isOlder(each.version(), each.running()));
    }

    BinaryReplacement of(String node) {
        return exchanges.stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow();
    }
}
