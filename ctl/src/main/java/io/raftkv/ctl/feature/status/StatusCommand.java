package io.raftkv.ctl.feature.status;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterProbe;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SituationReader;
import io.raftkv.ctl.service.diagnosis.ClusterNote;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl status}. */
@Command(
        name = "status",
        description = {
            "Show the status of the cluster and each node.",
            "Unreachable nodes are listed as down. Exits with code 10 only if no node is reachable."
        },
        footer = {
            "raftkvctl status",
            "raftkvctl status --context prod -o wide",
            "raftkvctl status --watch --interval 5s"
        })
public final class StatusCommand extends CtlCommand {
    @Mixin
    private RefreshOptions watching = new RefreshOptions();

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.tolerateOtherCluster();
        ClusterProbe survey = invocation.clusterProbe();
        Notices notices = null;
        while (watching.watch() && !Thread.currentThread().isInterrupted()) {
            ClusterStatus status = survey.collectWithRetry();
            if (notices == null
                    || notices.stale().isExpired()
                    || !notices.since().matches(status)) {
                notices = Notices.of(invocation, status);
            }
            invocation.output().printRefreshed(notices.report(invocation, status));
            watching.pause();
        }
        ClusterStatus status = survey.collectWithRetry();
        invocation.print(Notices.of(invocation, status).report(invocation, status));
        return status.verdict() == ClusterVerdict.UNREACHABLE ? ExitCode.UNHEALTHY : ExitCode.OK;
    }

    /** Status information that rarely changes, which {@code --watch} caches between refreshes. */
    private record Notices(
            List<ClusterFinding> reminders, List<ClusterNote> notes, FindingStartTimeAnnotator since, Deadline stale) {
        private static final Duration CACHE_TTL = Duration.ofMinutes(1);

        static Notices of(Invocation invocation, ClusterStatus status) {
            return new Notices(
                    StatusReminders.of(invocation, status),
                    ClusterNote.of(invocation.context(), invocation.hosts(), invocation::agentOf, status),
                    new FindingStartTimeAnnotator(invocation, status),
                    Deadline.in(CACHE_TTL));
        }

        CommandReport report(Invocation invocation, ClusterStatus status) {
            List<DiagnosedFinding> diagnosis =
                    new SituationReader(invocation, since.withStartTimes(status)).diagnoseStatus();
            return StatusFormatter.status(invocation.context(), status, diagnosis, reminders, notes);
        }
    }
}
