package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.usage.UsageResponse;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Names the clients that exhaust a node's limits or fill its disk. Only administrators can read the necessary data. */
final class ClientUsageCheck {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private ClientUsageCheck() {}

    /**
     * Returns the other checks' findings with the clients added, and a finding for each limit that was reached.
     *
     * @param showKeys whether findings may contain key prefixes
     * @param skipped receives the reason if a node's data cannot be read
     */
    static List<DoctorFinding> extend(
            Invocation invocation,
            ClusterFacts facts,
            List<DoctorFinding> findings,
            boolean showKeys,
            Consumer<String> skipped) {
        Map<String, UsageResponse> usage = new ConcurrentSkipListMap<>();
        List<NodeFacts> responding = facts.nodes().stream()
                .filter(node -> node.metrics().isPresent())
                .toList();
        List<Optional<String>> failures = Parallel.map(responding, node -> {
            boolean filling = findings.stream()
                    .anyMatch(finding ->
                            DiskUsageEvidence.appliesTo(finding) && node.id().equals(finding.node()));
            try {
                usage.put(
                        node.id(),
                        invocation
                                .agentOf(node.status())
                                .withTimeout(RESPONSE_TIMEOUT)
                                .usage(filling && showKeys));
                return Optional.empty();
            } catch (CtlException e) {
                boolean needed = filling || node.metrics().orElseThrow().sum("kvstore_http_rejected_total") > 0;
                return needed || e.exitCode() != ExitCode.ACCESS_DENIED
                        ? Optional.of(node.id() + ": the clients' usage was not checked: " + e.getMessage())
                        : Optional.empty();
            }
        });
        failures.forEach(failure -> failure.ifPresent(skipped));

        List<DoctorFinding> limits = new ArrayList<>();
        usage.forEach(
                (node, response) -> response.limits().forEach(limit -> limits.add(LimitFindings.of(node, limit))));
        Stream<DoctorFinding> others = findings.stream()
                // The metrics also report the connection limit, but they name no token.
                .filter(finding -> limits.stream()
                        .noneMatch(limit -> limit.code().equals(finding.code())
                                && limit.node().equals(finding.node())))
                .map(finding -> DiskUsageEvidence.appliesTo(finding)
                        ? DiskUsageEvidence.addTo(finding, usedDiskBytes(facts, finding.node()), usage)
                        : finding);
        return Stream.concat(others, limits.stream()).toList();
    }

    private static double usedDiskBytes(ClusterFacts facts, String node) {
        return facts.node(node)
                .flatMap(NodeFacts::metrics)
                .map(metrics -> metrics.sum("raftkv_data_dir_size_bytes") - metrics.sum("raftkv_data_dir_free_bytes"))
                .orElse(0.0);
    }
}
