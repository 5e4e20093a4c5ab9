package io.raftkv.ctl.feature.backup.schedule;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.host.CommandOutcome;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.ExecutableSearch;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.feature.backup.options.IncrementalOptions;
import io.raftkv.ctl.feature.backup.options.IntervalOption;
import io.raftkv.ctl.feature.backup.options.RateLimitOption;
import io.raftkv.ctl.feature.backup.options.RetentionOptions;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.ctl.service.schedule.ScheduleFileWriter;
import io.raftkv.ctl.service.schedule.ScheduledJobKind;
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
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl backup schedule install}, which schedules backups with systemd or cron. */
@Command(
        name = "install",
        description = {
            "Schedule regular backups of the cluster to a repository.",
            "With any --keep-* option, the repository is also pruned after each backup.",
            "With --copy-to, each backup is also copied to a second repository. A failed copy does not"
                    + " affect the first repository.",
            "With --drill, a separate schedule tests the newest backup with 'raftkvctl backup drill'.",
            "If the machine was off at the scheduled time, systemd runs the backup after the next boot; cron does not.",
            "Installing a different schedule replaces the old one. An identical schedule is not restarted.",
            "If authentication is enabled, the schedule gets a dedicated token with the 'backup' role, unless you"
                    + " specify --token-file.",
            "With --continuous, a systemd service runs 'raftkvctl backup follow', so that you can restore any moment."
        },
        footer = {
            "raftkvctl backup schedule install --repo main --keep-last 3 --keep-daily 7 --drill monthly",
            "raftkvctl backup schedule install --repo main --continuous --keep-daily 7",
            "# Hourly incremental backups, with one full backup per day",
            "raftkvctl backup schedule install --repo main --at hourly --incremental --full-every 1d"
        })
final class BackupScheduleInstallCommand extends SetupCommand {
    @Mixin
    private ScheduleOptions schedule;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "When to run, in systemd OnCalendar= format, e.g. '*-*-* 04:00'. With --cron, use a"
                    + " five-field cron expression (default: every day at 04:00).")
    private String at;

    @Option(names = "--continuous", description = "Back up continuously, with a service instead of a timer.")
    private boolean continuous;

    @Mixin
    private IntervalOption interval;

    @Option(
            names = "--user",
            paramLabel = "USER",
            defaultValue = "root",
            description = "With --cron: the user that runs the backup.")
    private String user;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            defaultValue = "/usr/bin/raftkvctl",
            description = "Path of the executable that the schedule runs (default: this executable, or ${DEFAULT-VALUE}"
                    + " with --dir).")
    private Path program;

    private ScheduleInstallation installation;

    @Option(
            names = "--metrics-dir",
            paramLabel = "DIR",
            description = "Directory of node_exporter's textfile collector.")
    private Path metricsDirectory;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private DrillScheduleOptions drill;

    @Mixin
    private IncrementalOptions incremental;

    @Mixin
    private RateLimitOption rate;

    @Mixin
    private RetentionOptions keep;

    @Mixin
    private CopyToOption copies;

    @Option(names = "--accept-incomplete", description = "With --cron: install even if no cron daemon is found.")
    private boolean acceptIncomplete;

    private record Installed(String name, List<String> files, String when) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        requireCompatibleOptions(invocation);
        installation = schedule.isForThisMachine()
                ? ScheduleInstallation.current(invocation.environment())
                : ScheduleInstallation.PACKAGED;
        program = isGiven("--program") ? program : installation.program();
        schedule.repository().location(invocation); // a missing repository has its own advice
        if (invocation.environment().containsKey("SUDO_USER")
                && invocation.context().equals(Context.LOCAL)) {
            invocation.warn("root has no context, so the schedule backs up the agent on this machine; to use your"
                    + " own context: sudo --preserve-env=HOME " + commandLine());
        }
        if (!schedule.isForThisMachine()) { // a package must contain no secret, and its cluster may be unreachable
            return install(invocation, ScheduleCredentials.CALLER_TOKEN);
        }
        RepositoryIdentity owner = schedule.owner(invocation);
        InstalledScheduleFinder installed = schedule.installed();
        ScheduleToken token = ScheduleToken.installed(installed, owner)
                .orElse(ScheduleToken.of(invocation, installed.nameFor(owner), schedule.cron()));
        return install(invocation, ScheduleCredentials.choose(invocation, token));
    }

    private void requireCompatibleOptions(Invocation invocation) {
        if (!continuous && interval.given().isPresent()) {
            throw CtlException.usage("--interval needs --continuous", "for a timer, use --at");
        }
        if (continuous && (schedule.cron() || at != null)) {
            throw CtlException.usage(
                    "--continuous installs a service, so it cannot be used with --at or --cron",
                    "set the frequency with --interval; without systemd, run raftkvctl backup follow under your supervisor");
        }
        if (continuous && copies.target(invocation).isPresent()) {
            throw CtlException.usage(
                    "--continuous cannot be used with --copy-to", "install another schedule for the second repository");
        }
    }

    private Change install(Invocation invocation, ScheduleCredentials access) throws IOException {
        List<BackupSchedule> planned = planned(invocation, access);
        Map<String, String> files = new TreeMap<>();
        try {
            planned.forEach(each -> files.putAll(schedule.cron() ? Map.of(each.crontab(), each.cron()) : each.units()));
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(e.getMessage(), e);
        }
        Path directory = schedule.directory();
        List<String> steps = new ArrayList<>();
        access.own()
                .filter(token -> access.isNew())
                .ifPresent(token -> steps.add("create the non-expiring token " + token.name()
                        + " with the backup role, and store it in " + token.file()));
        files.keySet().forEach(name -> steps.add("write " + directory.resolve(name)));
        List<String> units =
                planned.stream().flatMap(each -> each.enabledUnit().stream()).toList();
        List<BackupSchedule> obsolete = obsoleteJobs(invocation, planned);
        List<String> obsoleteFiles = obsolete.stream()
                .flatMap(each -> schedule.installed().files(each).stream())
                .toList();
        obsoleteFiles.forEach(name -> steps.add("remove " + directory.resolve(name)));
        if (schedule.notifiesSystemd()) {
            steps.add(command("systemctl daemon-reload, enable --now %s", units));
        }
        String when = planned.get(0).when();
        Plan plan =
                new Plan("Schedule backups of " + invocation.context().name() + ": " + when, steps, commands(planned));
        String name =
                schedule.cron() ? planned.get(0).crontab() : planned.get(0).service();
        requireSameCluster(directory.resolve(name), files.get(name));
        for (String file : obsoleteFiles) {
            requireSameCluster(directory.resolve(file), files.get(name));
        }
        String cluster = BackupSchedule.parseCluster(files.get(name)).orElseThrow();
        RepositoryIdentity owner = schedule.owner(invocation);
        Optional<ScheduleToken> before = ScheduleToken.installed(schedule.installed(), owner);
        if (schedule.isForThisMachine()) {
            runPreflight(invocation, planned.get(0), access);
        }
        boolean done = !access.isNew()
                && obsolete.isEmpty()
                && ScheduleFileWriter.isCurrent(directory, files)
                && (!schedule.notifiesSystemd() || units.stream().allMatch(unit -> isActive(invocation, unit)));
        if (isDryRun()) {
            access.warning().ifPresent(invocation::warn);
        }
        return Change.printing(invocation, plan.unless(done), Consent.NOT_NEEDED, () -> {
            schedule.requireWritable(commandLine());
            if (access.own().isPresent()) {
                ScheduleToken token = access.own().get();
                Optional<String> refusal = access.isNew() ? token.create(invocation.client()) : Optional.empty();
                if (refusal.isPresent()) {
                    return install(invocation, ScheduleCredentials.withoutDedicatedToken(refusal.get(), false))
                            .run();
                }
                assignToken(invocation, token, planned.get(0), cluster);
            }
            boolean wasContinuous = obsolete.stream().anyMatch(each -> each.purpose() == ScheduledJobKind.CONTINUOUS);
            boolean releasesLog = wasContinuous
                    || (!continuous
                            && !incremental.isGiven()
                            && schedule.installed().retainsLog(owner));
            List<String> written = done
                    ? files.keySet().stream()
                            .map(file -> directory.resolve(file).toString())
                            .toList()
                    : ScheduleFileWriter.write(new LocalDisk(), directory, files);
            if (schedule.notifiesSystemd()) {
                disable(invocation, obsolete);
            }
            ScheduleFileWriter.remove(new LocalDisk(), directory, obsoleteFiles);
            if (schedule.notifiesSystemd() && !done) {
                activate(invocation, name, units);
            }
            if (releasesLog && schedule.isForThisMachine()) {
                BackupReleaseCommand.releaseForSchedule(
                        invocation, schedule.repository().location(invocation), cluster);
            }

            CommandReport report = CommandReport.of(
                            "BackupScheduleInstalled",
                            new Installed(planned.get(0).name(), written, when))
                    .names(written);
            written.forEach(file -> report.line(done ? "kept " : "wrote ", file));
            invocation.print(report);
            adviseOnInstalled(invocation, owner, access);
            boolean unused = schedule.isForThisMachine()
                    && before.isPresent()
                    && ScheduleToken.installed(schedule.installed(), owner).isEmpty();
            return unused && !before.get().revoke(invocation, cluster) ? ExitCode.PARTIAL : ExitCode.OK;
        });
    }

    private void activate(Invocation invocation, String service, List<String> units) {
        systemctl(invocation, "daemon-reload");
        if (continuous) {
            systemctl(invocation, "try-restart", service); // applies new options to a running service
        }
        units.forEach(unit -> systemctl(invocation, "enable", "--now", unit));
    }

    private void adviseOnInstalled(Invocation invocation, RepositoryIdentity owner, ScheduleCredentials access)
            throws IOException {
        if (schedule.isForThisMachine()) {
            schedule.otherSchedulerCommand("remove", owner)
                    .ifPresent(command ->
                            invocation.warn("there is another schedule for the same repository, so each backup runs"
                                    + " twice; to remove the other schedule: " + command));
        }
        access.own()
                .ifPresent(token -> invocation.info("the schedule uses the token " + token.name()
                        + ", with the backup role, from " + token.file()));
        access.warning().ifPresent(invocation::warn);
        if (!ScheduleToken.isUsedByAll(schedule.installed(), owner, access.own())) {
            invocation.warn("the drill schedule still uses its previous token; to update it, run this command"
                    + " again with --drill");
        }
    }

    /** Returns whether systemd has loaded the unit's current file, and has enabled and started the unit. */
    private static boolean isActive(Invocation invocation, String unit) {
        HostCommand show = HostCommand.of("systemctl", "show", "--", unit);
        List<String> properties = invocation.hosts().thisMachine().run(show).lines();
        return properties.containsAll(List.of("ActiveState=active", "UnitFileState=enabled", "NeedDaemonReload=no"));
    }

    private SchedulePreflight preflight(Invocation invocation) {
        return new SchedulePreflight(
                invocation.hosts().thisMachine(), schedule.cron() ? user : "root", installation.environment());
    }

    /**
     * Tests the schedule without changing anything. A dedicated token is not used, because it may not exist yet or may
     * belong to another user.
     */
    private void runPreflight(Invocation invocation, BackupSchedule backups, ScheduleCredentials access) {
        requireDirectory("--metrics-dir", metricsDirectory, "no metrics would be written");
        requireDirectory("--drill-dir", drill.directory, "every drill would fail");
        SchedulePreflight preflight = preflight(invocation);
        if (access.own().isPresent()) {
            preflight.runWithoutToken(backups.commands().get(0));
        } else {
            preflight.run(backups.commands().get(0));
        }
        preflight.requireReadable(invocation.context().tls());
        backups.copiedTo()
                .ifPresent(copyTarget -> preflight.runReadOnly(
                        program.toString(),
                        "backup",
                        "list",
                        "--repo",
                        copyTarget.address().text()));
        if (schedule.cron()
                && !acceptIncomplete
                && Stream.of("cron", "crond")
                        .allMatch(name -> ExecutableSearch.find(name, BackupSchedule.CRON_PATH)
                                .isEmpty())) {
            throw Hazard.INCOMPLETE.refusal(
                    "no cron daemon is installed on this machine, so the schedule would never run",
                    "install cron or cronie, or omit --cron to use a systemd timer");
        }
    }

    /**
     * Gives the token file to the schedule's user and tests it. On failure, restores the previous owner, or revokes the
     * token if no schedule uses it.
     */
    private void assignToken(Invocation invocation, ScheduleToken token, BackupSchedule backups, String cluster)
            throws IOException {
        SchedulePreflight preflight = preflight(invocation);
        String before = Files.getOwner(token.file()).getName();
        try {
            token.changeOwner(preflight.user());
            preflight.run(backups.commands().get(0));
        } catch (IOException | CtlException e) {
            if (ScheduleToken.installed(schedule.installed(), backups.repository())
                    .isPresent()) {
                token.changeOwner(before);
            } else {
                token.revoke(invocation, cluster);
            }
            throw e;
        }
    }

    /**
     * Checks the directory at install time, because no alert fires without metrics, and warnings from nightly runs go
     * unread.
     */
    private static void requireDirectory(String option, Path directory, String consequence) {
        if (directory != null && !Files.isDirectory(directory)) {
            throw CtlException.notFound(
                    option + ": there is no directory " + directory + ", so " + consequence,
                    "create the directory, or specify a different one");
        }
    }

    /**
     * Rejects overwriting another cluster's schedule, which would silently stop its backups. A repository has one
     * schedule per machine.
     */
    private static void requireSameCluster(Path file, String planned) throws IOException {
        String own = BackupSchedule.parseCluster(planned).orElseThrow();
        Optional<String> other = Files.exists(file)
                ? BackupSchedule.parseCluster(new String(TextFileReader.bytes(file), StandardCharsets.UTF_8))
                        .filter(name -> !name.equals(own))
                : Optional.empty();
        if (other.isPresent()) {
            throw CtlException.refused(
                    file + " already backs up " + other.get() + " into the same repository; nothing was changed",
                    "create a separate repository for " + own
                            + ": raftkvctl repo init; or remove the other schedule: raftkvctl backup"
                            + " schedule remove");
        }
    }

    private static List<String> commands(List<BackupSchedule> planned) {
        return planned.stream()
                .flatMap(each ->
                        each.commands().stream().map(commandLine -> command("runs %s, at ", commandLine) + each.when()))
                .toList();
    }

    /**
     * Returns the key file after checking that the repository exists and any required key is specified. Otherwise,
     * every run would fail.
     */
    private Optional<Path> keyFile(Invocation invocation, NamedRepository location) throws IOException {
        if (RepositoryOption.open(invocation, location).marker().keyId() == null) {
            return location.keyFile();
        }
        Optional<Path> file = keyFile.file(invocation, location.keyFile());
        if (file.isEmpty()) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED, location.address() + " is encrypted, but no key was given", "--key-file FILE");
        }
        return file;
    }

    private List<BackupSchedule> planned(Invocation invocation, ScheduleCredentials access) throws IOException {
        NamedRepository location = schedule.repository().location(invocation);
        String path =
                RepositoryOption.selfContained(invocation, location.address()).text();
        ScheduleConnectionArguments connectionOptions =
                ScheduleConnectionArguments.of(invocation, access.own().map(ScheduleToken::file));
        List<String> metrics = metricsDirectory == null
                ? List.of()
                : List.of(
                        "--metrics-dir",
                        metricsDirectory.toAbsolutePath().normalize().toString());
        List<String> common = new ArrayList<>(connectionOptions.cluster());
        common.addAll(List.of("--repo", path));
        common.addAll(connectionOptions.access());
        keyFile(invocation, location).ifPresent(file -> common.addAll(List.of("--key-file", file.toString())));
        common.addAll(metrics);
        List<List<String>> commands = new ArrayList<>(List.of(backupCommand(common)));
        if (keep.isGiven() && !continuous) {
            commands.add(keep.pruneCommand(invocation, program.toString(), connectionOptions.cluster(), location));
        }
        Optional<RepositoryIdentity> copyTarget = copies.owner(invocation, location);
        List<List<String>> copyCommands = copyTarget.isEmpty()
                ? List.of()
                : copies.commands(
                        invocation,
                        program.toString(),
                        connectionOptions.cluster(),
                        path,
                        copyTarget.get(),
                        keep,
                        metrics);
        if (schedule.cron()) {
            commands.addAll(copyCommands);
        }
        // Default to 04:00, because a daylight saving change can skip earlier times.
        String when = at != null ? at : schedule.cron() ? "0 4 * * *" : "*-*-* 04:00";
        RepositoryIdentity owner = RepositoryOption.owner(invocation, location);
        String name = schedule.installed().nameFor(owner);
        if (schedule.installed().of(owner).isEmpty()) {
            schedule.installed()
                    .conflictingOwner(owner)
                    .ifPresent(conflicting -> invocation.info(conflicting.address() + " already has the schedule named "
                            + owner.name() + ", so the new schedule is named " + name
                            + "; if that repository no longer exists: "
                            + schedule.suggest("remove", conflicting.address().text(), schedule.cron())));
        }
        try {
            List<BackupSchedule> planned = new ArrayList<>();
            planned.add(new BackupSchedule(
                    continuous ? ScheduledJobKind.CONTINUOUS : ScheduledJobKind.BACKUP,
                    owner,
                    copyTarget,
                    name,
                    continuous ? "all times" : schedule.requireTime(invocation, "--at", when),
                    user,
                    commands));
            if (copyTarget.isPresent() && !schedule.cron()) {
                planned.add(
                        new BackupSchedule(ScheduledJobKind.COPY, owner, copyTarget, name, when, user, copyCommands));
            }
            drill.when(schedule.cron()).ifPresent(drillWhen -> {
                List<String> commandLine = new ArrayList<>(List.of(program.toString(), "backup", "drill"));
                commandLine.addAll(drill.arguments());
                commandLine.addAll(common);
                commandLine.addAll(BackupSchedule.UNATTENDED_FLAGS);
                planned.add(new BackupSchedule(
                        ScheduledJobKind.DRILL,
                        owner,
                        Optional.empty(),
                        name,
                        schedule.requireTime(invocation, "--drill", drillWhen),
                        user,
                        List.of(commandLine)));
            });
            return planned.stream()
                    .map(job -> job.withEnvironment(installation.environment()))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(e.getMessage(), e);
        }
    }

    /** Returns the installed jobs that the new schedule replaces. A drill schedule is independent of the others. */
    private List<BackupSchedule> obsoleteJobs(Invocation invocation, List<BackupSchedule> planned) throws IOException {
        return schedule.installed().of(schedule.owner(invocation)).stream()
                .filter(job -> job.purpose() != ScheduledJobKind.DRILL)
                .filter(job -> planned.stream().noneMatch(each -> each.purpose() == job.purpose()))
                .toList();
    }

    private List<String> backupCommand(List<String> common) {
        List<String> command = new ArrayList<>(List.of(program.toString(), "backup", continuous ? "follow" : "create"));
        command.addAll(common);
        command.addAll(continuous ? incremental.chainLimit().arguments() : incremental.arguments());
        command.addAll(rate.arguments());
        command.addAll(interval.arguments());
        command.addAll(continuous ? keep.arguments() : List.of("--no-overlap"));
        command.addAll(BackupSchedule.UNATTENDED_FLAGS);
        return command;
    }

    /** Stops the jobs' timers or services, and keeps them from starting at boot. */
    static void disable(Invocation invocation, List<BackupSchedule> jobs) {
        jobs.forEach(job -> job.enabledUnit().ifPresent(unit -> systemctl(invocation, "disable", "--now", unit)));
    }

    static void systemctl(Invocation invocation, String... arguments) {
        List<String> commandLine = new ArrayList<>(List.of("systemctl"));
        commandLine.addAll(List.of(arguments));
        CommandOutcome outcome = invocation
                .hosts()
                .thisMachine()
                .run(HostCommand.of(commandLine.toArray(String[]::new)).asRoot(true));
        if (!outcome.isSuccess()) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    command("the files were written, but %s failed: ", commandLine)
                            + outcome.errors().strip(),
                    "fix the error, then run this command again");
        }
    }

    /** The options for scheduling drills. */
    static final class DrillScheduleOptions {
        @Option(
                names = "--drill",
                paramLabel = "WHEN",
                description = "Also schedule a test restore of the newest backup: 'monthly', 'weekly', or a time in"
                        + " the same format as --at.")
        private String when;

        @Option(
                names = "--drill-dir",
                paramLabel = "DIR",
                description = "Directory for the test restore. It needs enough disk space for all the data"
                        + " (default: /var/tmp).")
        private Path directory;

        /** Returns the drill's schedule in systemd or cron syntax, or empty if no drills were requested. */
        Optional<String> when(boolean cron) {
            return Optional.ofNullable(when).map(given -> switch (given) {
                case "monthly" -> cron ? "30 4 1 * *" : "*-*-01 04:30";
                case "weekly" -> cron ? "30 4 * * 0" : "Sun *-*-* 04:30";
                default -> given;
            });
        }

        /** Returns the additional arguments for {@code raftkvctl backup drill}. */
        List<String> arguments() {
            return directory == null
                    ? List.of()
                    : List.of(
                            "--work-dir", directory.toAbsolutePath().normalize().toString());
        }
    }
}
