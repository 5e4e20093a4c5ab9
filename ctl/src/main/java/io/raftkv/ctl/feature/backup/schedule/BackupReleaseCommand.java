package io.raftkv.ctl.feature.backup.schedule;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup release}, which deletes a repository's position from the cluster. */
@Command(
        name = "release",
        description = {
            "Stop keeping the log for a repository that gets no more backups.",
            "The cluster also stops reporting that repository's lag. The repository need not be reachable,"
                    + " and its backups are not changed. Without REPO, the command lists the repositories."
        },
        footer = {"raftkvctl backup release", "raftkvctl backup release main"})
public final class BackupReleaseCommand extends ChangeCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "A repository's name or ID, as this command lists it.")
    private String name;

    private record Positions(List<BackupPositionStatus> positions) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        BackupPositionClient client = new BackupPositionClient(invocation.client());
        List<BackupPositionStatus> all = client.read().positions();
        if (name == null) {
            return Change.readOnly(invocation, list(all));
        }
        BackupPosition position = select(all);
        Plan plan = new Plan(
                "Stop keeping the log for " + position.name(),
                List.of("delete the position of repository " + position.repository()),
                List.of(
                        "its next backup may have to be a full backup",
                        "a backup job that is still running records the position again"));
        return Change.of(invocation, plan, Consent.YES, () -> {
            client.delete(position.repository());
            return CommandReport.of("BackupPositionReleased", position)
                    .line("the nodes no longer keep the log for ", position.name())
                    .name(position.name());
        });
    }

    /**
     * Releases the position of a schedule that was removed. A failure is only a warning, because retention is bounded.
     *
     * @param cluster the schedule's cluster, as {@link BackupSchedule#parseCluster} returns it
     */
    static void releaseForSchedule(Invocation invocation, NamedRepository location, String cluster) {
        try {
            if (!ScheduleConnectionArguments.targetsCluster(invocation, cluster)) {
                throw CtlException.refused("this command targets a different cluster");
            }
            UUID repository =
                    RepositoryOption.open(invocation, location).marker().id();
            BackupPositionClient client = new BackupPositionClient(invocation.client());
            client.read().find(repository).ifPresent(position -> client.delete(repository));
        } catch (IOException | CtlException e) {
            invocation.warn("the nodes may still keep the log for " + location.name() + ": " + ErrorMessages.of(e)
                    + command(". To check: raftkvctl backup release %s", BackupSchedule.clusterArguments(cluster)));
        }
    }

    private BackupPosition select(List<BackupPositionStatus> all) {
        List<BackupPosition> matches = all.stream()
                .map(BackupPositionStatus::position)
                .filter(position -> position.name().equals(name)
                        || position.repository().toString().equals(name))
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        String remedy = "raftkvctl backup release   # lists the names and IDs";
        throw matches.isEmpty()
                ? CtlException.notFound("the cluster has no position for a repository '" + name + "'", remedy)
                : CtlException.usage(matches.size() + " repositories are named " + name + "; specify an ID", remedy);
    }

    private static CommandReport list(List<BackupPositionStatus> all) {
        CommandReport report = CommandReport.of("BackupPositions", new Positions(all));
        Table table = Table.withHeadings("NAME", "ID", "INTERVAL", "LAG", "LOG KEPT");
        for (BackupPositionStatus status : all) {
            BackupPosition position = status.position();
            table.row(
                    position.name(),
                    position.repository().toString(),
                    position.intervalMs() == 0 ? "-" : HumanDuration.format(Duration.ofMillis(position.intervalMs())),
                    HumanDuration.format(Duration.ofMillis(status.lagMs())),
                    status.retained() ? "yes" : "no");
            report.name(position.name());
        }
        return all.isEmpty() ? report.line("the nodes keep no log for backups") : report.table(table);
    }
}
