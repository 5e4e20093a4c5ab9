package io.raftkv.ctl.feature.upgrade;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * @param oneWay in words, what the programs that are there now could not read any more; empty when the way back is
 *     open
 * @param onRequest formats that the new programs write once a client uses what needs them, and that those which are
 *     there now do not read
 * @param exceptions to the rules of the hosts, each with the nodes that it concerns
 */
record UpgradePreflightResult(
        List<BinaryReplacement> exchanges,
        Optional<String> oneWay,
        Map<String, Integer> onRequest,
        List<String> exceptions) {
    UpgradePreflightResult {
        onRequest = Map.copyOf(onRequest);
        exceptions = List.copyOf(exceptions);
        exchanges = List.copyOf(exchanges);
    }
}
