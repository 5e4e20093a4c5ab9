package io.raftkv.ctl.feature.backup.schedule;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.feature.backup.schedule.BackupScheduleCommand.BackupScheduleRemoveCommand;
import io.raftkv.ctl.feature.backup.schedule.BackupScheduleCommand.BackupScheduleShowCommand;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.ctl.service.schedule.ScheduleFileWriter;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Groups the {@code raftkvctl backup schedule} subcommands. */
@Command(
        name = "schedule",
        description = "Schedule backups on this machine, with a systemd timer or with cron.",
        subcommands = {
            BackupScheduleInstallCommand.class,
            BackupScheduleRemoveCommand.class,
            BackupScheduleShowCommand.class
        })
public final class BackupScheduleCommand extends GroupCommand {
    /** Implements {@code raftkvctl backup schedule show}. */
    @Command(
            name = "show",
            description = {"Show a repository's backup schedule.", "Exits with code 4 if no schedule is installed."},
            footer = {"raftkvctl backup schedule show --repo main"})
    static final class BackupScheduleShowCommand extends CtlCommand {
        @Mixin
        private ScheduleOptions schedule;

        private record ScheduleContents(Map<String, String> files) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            RepositoryIdentity owner = schedule.owner(invocation);
            InstalledScheduleFinder installed = schedule.installed();
            List<String> names = installed.of(owner).stream()
                    .flatMap(known -> installed.files(known).stream())
                    .toList();
            Map<String, String> files = new TreeMap<>();
            for (String each : names) {
                Path file = schedule.directory().resolve(each);
                if (Files.exists(file)) {
                    files.put(file.toString(), new String(TextFileReader.bytes(file), StandardCharsets.UTF_8));
                }
            }
            if (files.isEmpty()) {
                throw schedule.notFound("show", owner);
            }
            CommandReport report = CommandReport.of("BackupSchedule", new ScheduleContents(files))
                    .names(List.copyOf(files.keySet()));
            files.forEach((file, content) -> {
                report.line("# ", file);
                content.lines().forEach(report::line);
            });
            invocation.print(report);
            return ExitCode.OK;
        }
    }

    /** The directory in which systemd records when each timer last ran. */
    private static final Path TIMER_STAMP_DIRECTORY = Path.of("/var/lib/systemd/timers");

    /** Implements {@code raftkvctl backup schedule remove}. */
    @Command(
            name = "remove",
            description = {
                "Remove a repository's schedules for backups and drills (test restores).",
                "Existing backups are kept. The token that was created for the schedule is revoked."
                        + " Exits with code 3 if the token cannot be revoked."
            },
            footer = {"raftkvctl backup schedule remove --repo main"})
    static final class BackupScheduleRemoveCommand extends SetupCommand {
        @Mixin
        private ScheduleOptions schedule;

        @Option(names = "--if-exists", description = "Succeed without a change if there is no such schedule.")
        private boolean ifExists;

        private record Removed(List<String> files) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            RepositoryIdentity owner = schedule.owner(invocation);
            Path directory = schedule.directory();
            List<BackupSchedule> installed = schedule.installed().of(owner);
            List<String> names = installed.stream()
                    .flatMap(known -> schedule.installed().files(known).stream())
                    .toList();
            List<String> existingFiles = names.stream()
                    .map(directory::resolve)
                    .filter(Files::exists)
                    .map(Path::toString)
                    .toList();
            if (existingFiles.isEmpty() && ifExists) {
                CommandReport report = CommandReport.of("BackupScheduleRemoved", new Removed(List.of()));
                return Change.none(invocation, report.line("there is no schedule"));
            }
            if (existingFiles.isEmpty()) {
                throw schedule.notFound("remove", owner);
            }
            Optional<ScheduleToken> token =
                    ScheduleToken.installed(schedule.installed(), owner).filter(own -> schedule.isForThisMachine());
            Optional<String> cluster = schedule.installed().clusterOf(owner);
            List<String> steps = new ArrayList<>();
            existingFiles.forEach(file -> steps.add("remove " + file));
            token.ifPresent(own -> steps.add("revoke the token " + own.name() + ", and remove " + own.file()));
            boolean retainsLog =
                    schedule.isForThisMachine() && schedule.installed().retainsLog(owner);
            if (retainsLog) {
                steps.add("release the log that the nodes keep for this repository");
            }
            Plan plan = new Plan(
                    "Stop scheduled backups into " + owner.repoArgument(), steps, List.of("existing backups are kept"));
            return Change.printing(invocation, plan, Consent.YES, () -> {
                schedule.requireWritable(commandLine());
                if (schedule.notifiesSystemd()) {
                    BackupScheduleInstallCommand.disable(invocation, installed);
                }
                if (retainsLog) {
                    BackupReleaseCommand.releaseForSchedule(
                            invocation, schedule.repository().location(invocation), cluster.orElseThrow());
                }
                List<String> removed = new ArrayList<>();
                // Leftover metrics would go stale and keep an alert firing forever.
                for (Path metrics : schedule.installed().metricsDirectoriesOf(owner)) {
                    removed.addAll(BackupMetricsFile.remove(new LocalDisk(), metrics, owner));
                }
                // Revoke the token while the files still reference it, so that an interrupted removal can be retried.
                boolean tokenRevoked = token.isEmpty() || token.get().revoke(invocation, cluster.orElseThrow());
                removed.addAll(ScheduleFileWriter.remove(new LocalDisk(), directory, names));
                if (schedule.notifiesSystemd()) {
                    BackupScheduleInstallCommand.systemctl(invocation, "daemon-reload");
                    // Otherwise, a new schedule would immediately run to catch up.
                    for (BackupSchedule each : installed) {
                        Files.deleteIfExists(TIMER_STAMP_DIRECTORY.resolve("stamp-" + each.timer()));
                    }
                }
                CommandReport report = CommandReport.of("BackupScheduleRemoved", new Removed(removed))
                        .names(removed);
                removed.forEach(file -> report.line("removed ", file));
                invocation.print(report);
                return tokenRevoked ? ExitCode.OK : ExitCode.PARTIAL;
            });
        }
    }
}
