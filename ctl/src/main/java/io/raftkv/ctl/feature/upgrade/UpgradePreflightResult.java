package io.raftkv.ctl.feature.upgrade;

import java.util.List;
import java.util.Optional;

/**
 * The results of the checks before an upgrade.
 *
 * @param oneWay a description of the data that the installed versions could no longer read, or empty if rollback
 *     remains possible
 * @param exceptions the exceptions to the hosts' policies, each with the affected nodes
 * @param rollback whether the nodes return to their previous binaries
 */
record UpgradePreflightResult(
        List<BinaryReplacement> exchanges, Optional<String> oneWay, List<String> exceptions, boolean rollback) {
    UpgradePreflightResult {
        exceptions = List.copyOf(exceptions);
        exchanges = List.copyOf(exchanges);
    }
}
