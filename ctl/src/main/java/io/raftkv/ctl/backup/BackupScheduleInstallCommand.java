package io.raftkv.ctl.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.backup.BackupCreateCommand.IncrementalOptions;
import io.raftkv.ctl.backup.BackupCreateCommand.RateOption;
import io.raftkv.ctl.backup.BackupPruneCommand.KeepOptions;
import io.raftkv.ctl.backup.BackupSchedule.Purpose;
import io.raftkv.ctl.backup.BackupSchedule.ScheduleFiles;
import io.raftkv.ctl.backup.BackupScheduleCommand.ScheduleOptions;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.client.Endpoint;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.Context.TlsFiles;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.hosts.CommandRunner.CommandOutcome;
import io.raftkv.ctl.hosts.HostCommand;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.repository.FileOwner;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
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

/** {@code raftkvctl backup schedule install}. */
@Command(
        name = "install",
        description = {
            "Schedule backups of this context into a repository.",
            "With --keep-…, the repository is also pruned after each backup.",
            "With --copy-to, each backup is also copied into a second repository. What goes wrong there does not affect the"
                    + " first one.",
            "With --drill, also test the newest backup, on a schedule of its own: raftkvctl backup drill.",
            "If the machine was off at the scheduled time, systemd runs the backup after the next boot; cron does not.",
            "Installing a schedule again replaces the old one.",
            "For frequent, small backups: --incremental --full-every 1d --at \"hourly\"."
        })
final class BackupScheduleInstallCommand extends CtlCommand {
    static final List<String> UNATTENDED = List.of("--quiet", "--no-input");

    @Mixin
    private ScheduleOptions schedule;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description =
                    "When to run, as in systemd's OnCalendar=, e.g. \"*-*-* 04:00\"; with --cron, the five fields of cron"
                            + " (default: every day at 04:00).")
    private String at;

    @Option(
            names = "--user",
            paramLabel = "USER",
            defaultValue = "root",
            description = "With --cron: the user that runs it.")
    private String user;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            defaultValue = "/usr/bin/raftkvctl",
            description = "Path of the program to run.")
    private Path program;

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
    private RateOption rate;

    @Mixin
    private KeepOptions keep;

    @Mixin
    private ScheduledCopies copies;

    @Mixin
    private ChangeOptions change;

    private record Installed(String name, List<String> files, String when) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        List<BackupSchedule> planned = planned(invocation);
        Map<String, String> files = new TreeMap<>();
        try {
            planned.forEach(each -> files.putAll(schedule.cron() ? Map.of(each.crontab(), each.cron()) : each.units()));
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, e.getMessage(), null, e);
        }
        Path directory = schedule.directory();
        List<String> steps = new ArrayList<>();
        files.keySet().forEach(name -> steps.add("write " + directory.resolve(name)));
        List<String> timers = planned.stream()
                .filter(BackupSchedule::isTimed)
                .map(BackupSchedule::timer)
                .toList();
        List<String> outdated = outdated(invocation, planned);
        outdated.forEach(name -> steps.add("remove " + directory.resolve(name)));
        if (schedule.tellsSystemd()) {
            steps.add("systemctl daemon-reload, enable --now " + String.join(" ", timers));
        }
        String when = planned.get(0).when();
        Plan plan =
                new Plan("Schedule backups of " + invocation.context().name() + ": " + when, steps, commands(planned));
        String name =
                schedule.cron() ? planned.get(0).crontab() : planned.get(0).service();
        requireOwn(directory.resolve(name), files.get(name));
        if (schedule.isForThisMachine()) {
            requireDirectory("--metrics-dir", metricsDirectory, "no metrics would be written");
            requireDirectory("--drill-dir", drill.directory, "every drill would fail");
            ScheduleTrial trial = new ScheduleTrial(invocation.hosts().thisMachine(), schedule.cron() ? user : "root");
            trial.run(planned.get(0).commands().get(0));
            planned.get(0)
                    .copiedTo()
                    .ifPresent(second -> trial.look(
                            program.toString(),
                            "backup",
                            "list",
                            "--repo",
                            second.address().text()));
        }
        if (!new Confirmation(invocation, change).permitsUnasked(plan)) {
            return ExitCode.OK;
        }
        schedule.requireWritable();
        List<String> written = ScheduleFiles.write(new LocalDisk(), directory, files);
        ScheduleFiles.remove(new LocalDisk(), directory, outdated);
        if (schedule.tellsSystemd()) {
            systemctl(invocation, "daemon-reload");
            for (String timer : timers) {
                systemctl(invocation, "enable", "--now", timer);
            }
        }
        if (schedule.isForThisMachine()) {
            schedule.otherKind("remove", schedule.owner(invocation))
                    .ifPresent(command -> invocation.warn(
                            "there is another schedule for the same repository, so each backup is made twice; to"
                                    + " remove that one: " + command));
        }
        Report report = Report.of(
                        "BackupScheduleInstalled", new Installed(planned.get(0).name(), written, when))
                .names(written);
        written.forEach(file -> report.line("wrote ", file));
        invocation.print(report);
        warnOfToken(invocation);
        return ExitCode.OK;
    }

    /** An administrator's token can do far more than a backup needs, and that of a login ends within a month. */
    private static void warnOfToken(Invocation invocation) {
        try {
            if (invocation.hasToken() && invocation.client().whoAmI().isAdministrator()) {
                invocation.warn(
                        "the schedule uses an administrator's token, and fails when that ends. Give it one of its own:"
                                + " raftkvctl token create nightly --role backup --out FILE, then install it again with --token-file FILE");
            }
        } catch (CtlException cannotTell) {
            // Agents of version 1.1 do not say, and have no tokens for backups either.
        }
    }

    /** What made copies until now, if none are wanted any more. */
    private List<String> outdated(Invocation invocation, List<BackupSchedule> planned) throws IOException {
        if (planned.stream().anyMatch(each -> each.purpose() == Purpose.COPY)) {
            return List.of();
        }
        InstalledSchedules installed = schedule.installed();
        return installed.of(schedule.owner(invocation)).stream()
                .filter(each -> each.purpose() == Purpose.COPY)
                .flatMap(each -> installed.files(each).stream())
                .toList();
    }

    /** Without its metrics, an alarm never exists, and nobody reads the warning of a run at night. */
    private static void requireDirectory(String option, Path directory, String otherwise) {
        if (directory != null && !Files.isDirectory(directory)) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    option + ": there is no directory " + directory + ", so " + otherwise,
                    "create it, or give another one");
        }
    }

    /** A repository has one schedule per machine: overwriting it would silently end the backups of another cluster. */
    private static void requireOwn(Path file, String planned) throws IOException {
        String own = BackupSchedule.clusterIn(planned).orElseThrow();
        Optional<String> other = Files.exists(file)
                ? BackupSchedule.clusterIn(Files.readString(file)).filter(name -> !name.equals(own))
                : Optional.empty();
        if (other.isPresent()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    file + " already backs up " + other.get() + " into the same repository; nothing was changed",
                    "make a separate repository for " + own + ": raftkvctl repo init; or remove the other schedule:"
                            + " raftkvctl backup schedule remove");
        }
    }

    private static List<String> commands(List<BackupSchedule> planned) {
        return planned.stream()
                .flatMap(each -> each.commands().stream()
                        .map(words -> "runs " + String.join(" ", words) + ", at " + each.when()))
                .toList();
    }

    /** Without a repository, or without the key that it needs, every run would fail. */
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

    private List<BackupSchedule> planned(Invocation invocation) throws IOException {
        NamedRepository location = schedule.repository().location(invocation);
        String path = RepositoryOption.lasting(invocation, location.address()).text();
        LastingOptions lasting = LastingOptions.of(invocation);
        List<String> metrics = metricsDirectory == null
                ? List.of()
                : List.of(
                        "--metrics-dir",
                        metricsDirectory.toAbsolutePath().normalize().toString());
        List<String> common = new ArrayList<>(lasting.cluster());
        common.addAll(List.of("--repo", path));
        common.addAll(lasting.access());
        keyFile(invocation, location).ifPresent(file -> common.addAll(List.of("--key-file", file.toString())));
        common.addAll(metrics);
        List<String> create = new ArrayList<>(List.of(program.toString(), "backup", "create"));
        create.addAll(common);
        create.addAll(incremental.arguments());
        create.addAll(rate.arguments());
        create.add("--no-overlap");
        create.addAll(UNATTENDED);
        List<List<String>> commands = new ArrayList<>(List.of(create));
        if (keep.isGiven()) {
            commands.add(keep.command(invocation, program.toString(), lasting.cluster(), location));
        }
        Optional<FileOwner> second = copies.owner(invocation, location);
        List<List<String>> copying = second.isEmpty()
                ? List.of()
                : copies.commands(invocation, program.toString(), lasting.cluster(), path, second.get(), keep, metrics);
        if (schedule.cron()) {
            commands.addAll(copying);
        }
        // Where clocks go forward at night, the times before four do not exist on that day.
        String when = at != null ? at : schedule.cron() ? "0 4 * * *" : "*-*-* 04:00";
        FileOwner owner = RepositoryOption.owner(invocation, location);
        String name = schedule.installed().nameFor(owner);
        if (schedule.installed().of(owner).isEmpty()) {
            schedule.installed()
                    .rivalOf(owner)
                    .ifPresent(
                            rival -> invocation.say(rival.address() + " already has the schedule named " + owner.name()
                                    + ", so this one is called "
                                    + name + "; if that repository is gone: "
                                    + schedule.command("remove", rival.address().text(), schedule.cron())));
        }
        try {
            List<BackupSchedule> planned = new ArrayList<>();
            planned.add(new BackupSchedule(
                    Purpose.BACKUP,
                    owner,
                    second,
                    name,
                    schedule.requireTime(invocation, "--at", when),
                    user,
                    commands));
            if (second.isPresent() && !schedule.cron()) {
                planned.add(new BackupSchedule(Purpose.COPY, owner, second, name, when, user, copying));
            }
            drill.when(schedule.cron()).ifPresent(drillWhen -> {
                List<String> words = new ArrayList<>(List.of(program.toString(), "backup", "drill"));
                words.addAll(drill.arguments());
                words.addAll(common);
                words.addAll(UNATTENDED);
                planned.add(new BackupSchedule(
                        Purpose.DRILL,
                        owner,
                        Optional.empty(),
                        name,
                        schedule.requireTime(invocation, "--drill", drillWhen),
                        user,
                        List.of(words)));
            });
            return planned;
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, e.getMessage(), null, e);
        }
    }

    static void systemctl(Invocation invocation, String... arguments) {
        List<String> words = new ArrayList<>(List.of("systemctl"));
        words.addAll(List.of(arguments));
        CommandOutcome outcome = invocation
                .hosts()
                .thisMachine()
                .run(HostCommand.of(words.toArray(String[]::new)).asRoot(true));
        if (!outcome.isSuccess()) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the files are written, but " + String.join(" ", words) + " failed: "
                            + outcome.errors().strip(),
                    "fix that, then run this command again");
        }
    }

    /** When backups are restored to try them. */
    static final class DrillScheduleOptions {
        @Option(
                names = "--drill",
                paramLabel = "WHEN",
                description = "Also test the newest backup: monthly, weekly, or at a time as in --at.")
        private String when;

        @Option(
                names = "--drill-dir",
                paramLabel = "DIR",
                description = "Directory for the test restore. It needs room for all the data (default: /var/tmp).")
        private Path directory;

        /** In the syntax of systemd or cron; empty if no drills are wanted. */
        Optional<String> when(boolean cron) {
            return Optional.ofNullable(when).map(given -> switch (given) {
                case "monthly" -> cron ? "30 4 1 * *" : "*-*-01 04:30";
                case "weekly" -> cron ? "30 4 * * 0" : "Sun *-*-* 04:30";
                default -> given;
            });
        }

        /** For {@code raftkvctl backup drill}. */
        List<String> arguments() {
            return directory == null
                    ? List.of()
                    : List.of(
                            "--work-dir", directory.toAbsolutePath().normalize().toString());
        }
    }

    /**
     * The options with which a later run finds the same cluster as this one, even if another user starts it, in another
     * directory and without this environment.
     *
     * @param cluster which one it is
     * @param access what opens it: names of files, never a secret
     */
    record LastingOptions(List<String> cluster, List<String> access) {
        private static final String SECRET = "RAFTKVCTL_TOKEN";

        LastingOptions {
            cluster = List.copyOf(cluster);
            access = List.copyOf(access);
        }

        /**
         * @throws CtlException if a file that it takes cannot be read, or if only a secret in the environment opens the
         *     cluster
         */
        static LastingOptions of(Invocation invocation) {
            Context used = invocation.context();
            Optional<Context> stored = stored(invocation, used);
            List<String> cluster = new ArrayList<>();
            stored.ifPresent(context -> {
                // A service of systemd has no home directory to find the user's file in.
                invocation
                        .contextStore()
                        .fileToName(context.name())
                        .ifPresent(file -> cluster.addAll(List.of("--config", file.toString())));
                cluster.addAll(List.of("--context", context.name()));
            });
            if (stored.filter(context -> context.endpoints().equals(used.endpoints()))
                    .isEmpty()) {
                List<String> urls = used.endpoints().stream()
                        .map(Endpoint::parse)
                        .map(Endpoint::toString)
                        .toList();
                cluster.addAll(List.of("--endpoints", String.join(",", urls)));
            }
            List<String> access = new ArrayList<>();
            add(access, "--token-file", tokenFile(invocation), stored.flatMap(Context::tokenFile));
            TlsFiles known = stored.map(Context::tls).orElse(TlsFiles.NONE);
            add(access, "--ca", used.tls().ca(), known.ca());
            add(access, "--cert", used.tls().certificate(), known.certificate());
            add(access, "--key", used.tls().key(), known.key());
            return new LastingOptions(cluster, access);
        }

        /** The stored context that this one is based on; empty if options or environment alone define it. */
        private static Optional<Context> stored(Invocation invocation, Context used) {
            return invocation.contextStore().contexts().stream()
                    .filter(context -> context.withEndpoints(used.endpoints())
                            .withTls(used.tls())
                            .equals(used))
                    .findFirst();
        }

        private static Optional<Path> tokenFile(Invocation invocation) {
            Map<String, String> environment = invocation.environment();
            GlobalOptions given = invocation.givenOptions();
            Optional<Path> file = given.tokenFile(environment).or(invocation.context()::tokenFile);
            if (file.isEmpty() && !environment.getOrDefault(SECRET, "").isBlank()) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        "the token in " + SECRET + " exists only in this shell, and a schedule does not store secrets",
                        "save it in a file, and give that file with --token-file or as token_file of the context");
            }
            file.ifPresent(GlobalOptions::readToken);
            return file;
        }

        /**
         * Adds nothing that the context already says, so that later changes there apply. Makes relative paths absolute.
         */
        private static void add(List<String> options, String name, Optional<Path> used, Optional<Path> known) {
            if (used.isEmpty()) {
                return;
            }
            Path file = used.get().toAbsolutePath().normalize();
            if (!Files.isReadable(file)) {
                throw new CtlException(ExitCode.NOT_FOUND, name + ": there is no readable file " + file);
            }
            if (!used.equals(known) || !used.get().isAbsolute()) {
                options.addAll(List.of(name, file.toString()));
            }
        }
    }
}
