package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Prints the failures that are already known if the checks are slow, so that an outage is not prolonged by waiting for them. */
final class InterimFindings implements AutoCloseable {
    static final Duration DELAY = Duration.ofSeconds(20);

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("interim-findings"));

    InterimFindings(Invocation invocation) {
        if (invocation.output().format() != OutputFormat.TABLE) {
            return;
        }
        var unused = timer.schedule(
                () -> {
                    List<String> lines = describe(invocation.latestStatus());
                    if (!timer.isShutdown()) {
                        lines.forEach(invocation::info);
                    }
                },
                DELAY.toSeconds(),
                TimeUnit.SECONDS);
    }

    static List<String> describe(ClusterStatus status) {
        List<String> lines = status.findings().stream()
                .filter(ClusterFinding::isFailure)
                .map(finding ->
                        "found so far: " + (finding.node() == null ? "" : finding.node() + ": ") + finding.evidence())
                .collect(Collectors.toCollection(ArrayList::new));
        if (!lines.isEmpty()) {
            lines.add("the remaining checks are slow; meanwhile, ping the hosts to rule out packet loss");
        }
        return lines;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
