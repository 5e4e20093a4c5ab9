package io.raftkv.ctl.feature.status;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SituationReader;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl wait}. */
@Command(
        name = "wait",
        description = {
            "Wait until the cluster meets a condition.",
            "Exits with code 0 once the condition is met, and with 8 if it is not met within --timeout"
                    + " (default: 1m)."
        },
        footer = {"raftkvctl wait --for=leader", "raftkvctl wait --for=caught-up --max-lag 10 --timeout 10m"})
public final class WaitCommand extends CtlCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Option(
            names = "--for",
            required = true,
            paramLabel = "CONDITION",
            completionCandidates = WaitCondition.Names.class,
            description =
                    "Condition to wait for: 'healthy' ('raftkvctl health' would succeed, and enough voters have caught up to stop the next node), 'leader' (the"
                            + " cluster has a leader) or 'caught-up' (all members are up and within --max-lag).")
    private WaitCondition condition;

    @Option(
            names = "--max-lag",
            paramLabel = "ENTRIES",
            description = "Maximum replication lag for 'caught-up', in log entries (default: ${DEFAULT-VALUE}).")
    private long lagMax = 100;

    @Override
    protected ExitCode run(Invocation invocation) {
        Duration timeout = invocation.explicitTimeout().orElse(TIMEOUT);
        Cluster cluster = invocation.cluster();
        ClusterStatus[] last = new ClusterStatus[1];
        try (ProgressBar progress = invocation.output().waiting("waiting for " + condition)) {
            cluster.timeouts()
                    .awaitCondition(
                            timeout,
                            () -> {
                                last[0] = cluster.status();
                                return condition.holds(last[0], lagMax)
                                        ? Optional.empty()
                                        : Optional.of(new UnmetCondition(reason(last[0])));
                            },
                            progress::note,
                            detail -> CtlException.timeout(
                                    "condition '" + condition + "' was not met within " + HumanDuration.format(timeout)
                                            + ": " + detail,
                                    "raftkvctl status"));
        }
        invocation.print(StatusFormatter.health(
                invocation.context(), last[0], new SituationReader(invocation, last[0]).diagnoseStatus()));
        return ExitCode.OK;
    }

    private String reason(ClusterStatus status) {
        if (status.verdict() == ClusterVerdict.UNREACHABLE) {
            return "no node is reachable";
        }
        return status.findings().stream()
                .findFirst()
                .map(finding -> (finding.node() == null ? "" : finding.node() + " ") + finding.evidence())
                .orElse("at least one node is more than " + lagMax + " entries behind");
    }
}
