package io.raftkv.ctl.feature.status;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterProbe;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SituationReader;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl health}. */
@Command(
        name = "health",
        description = {
            "Check whether the cluster is healthy, and list any problems.",
            "Exits with code 0 if the cluster is healthy, and with 10 if it is not. With --exit-when-healthy,"
                    + " exits with code 8 if the cluster is still unhealthy after --timeout."
        },
        footer = {"raftkvctl health", "raftkvctl health --exit-when-healthy --timeout 5m"})
public final class HealthCommand extends CtlCommand {
    @Mixin
    private RefreshOptions watching;

    @Option(names = "--exit-when-healthy", description = "Keep checking until the cluster is healthy.")
    private boolean exitWhenHealthy;

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.tolerateOtherCluster();
        ClusterProbe survey = invocation.clusterProbe();
        Optional<Deadline> deadline = invocation.explicitTimeout().map(Deadline::in);
        boolean repeated = watching.watch() || exitWhenHealthy;
        while (true) {
            ClusterStatus status = survey.collectWithRetry();
            boolean healthy = status.verdict() == ClusterVerdict.HEALTHY;
            CommandReport report = StatusFormatter.health(
                    invocation.context(), status, new SituationReader(invocation, status).diagnoseStatus());
            if (!repeated) {
                invocation.print(report);
                return healthy ? ExitCode.OK : ExitCode.UNHEALTHY;
            }
            invocation.output().printRefreshed(report);
            if (healthy && exitWhenHealthy) {
                return ExitCode.OK;
            }
            Duration interval = watching.interval();
            if (deadline.isPresent() && deadline.get().remaining().compareTo(interval) <= 0) {
                return exitWhenHealthy ? ExitCode.TIMEOUT : healthy ? ExitCode.OK : ExitCode.UNHEALTHY;
            }
            watching.pause();
        }
    }
}
