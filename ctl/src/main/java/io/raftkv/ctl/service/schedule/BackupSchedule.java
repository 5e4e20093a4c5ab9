package io.raftkv.ctl.service.schedule;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A recurring backup, copy or drill, which can be rendered as systemd units or as a crontab.
 *
 * @param repository the repository that owns the schedule's files
 * @param name the name used for the units and the crontab, derived from the repository's name
 * @param copiedTo another repository that receives the new backups after each run
 * @param when a systemd {@code OnCalendar=} expression, or the five cron fields
 * @param user the user that runs the commands; used only by cron
 * @param commands the argument lists to run in order, even after a failure, because when a full disk fails the backup,
 *     only the subsequent prune frees space for the next one
 * @param environment the variables to set for the commands
 */
public record BackupSchedule(
        ScheduledJobKind purpose,
        RepositoryIdentity repository,
        Optional<RepositoryIdentity> copiedTo,
        String name,
        String when,
        String user,
        List<List<String>> commands,
        Map<String, String> environment) {
    /** The flags for scheduled commands, which run without a terminal. */
    public static final List<String> UNATTENDED_FLAGS = List.of("--quiet", "--no-input");

    /** Matches the option that identifies the cluster being backed up. */
    private static final Pattern CLUSTER = Pattern.compile(" --(context|endpoints) \\S+");

    private static final Pattern METRICS = Pattern.compile(" --metrics-dir (\"[^\"]+\"|'[^']+'|\\S+)");

    private static final Pattern REPOSITORY = Pattern.compile(" --repo (\\S+)");

    /** Matches an argument that needs no quoting in a shell, systemd or cron. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:=@,+-]+");

    /**
     * Matches an argument that can be quoted safely. Backslashes are excluded, because cron versions treat them
     * differently.
     */
    private static final Pattern QUOTABLE = Pattern.compile("[^\\p{Cntrl}\\\\]+");

    /** Precedes the lines that identify the repository that receives the copies. */
    private static final String COPIED_TO = "# Copied to:\n";

    /**
     * Spreads the load across hosts. The delay is fixed per host, because a new random delay could starve a host that
     * reboots often.
     */
    private static final String RANDOMIZED_DELAY = "10m";

    /** The longest line that cron runs. */
    private static final int CRON_LINE_MAX = 998;

    public static final String CRON_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final String GENERATED_HEADER =
            "# Made by raftkvctl backup schedule install; it is written anew by the next one.\n";

    public BackupSchedule {
        commands = commands.stream().map(List::copyOf).toList();
        Check.argument(RepositoryIdentity.isValidName(name), "'%s' is not a valid name for a schedule", name);
        Check.argument(
                !when.isBlank() && when.chars().allMatch(each -> each >= ' ' && each < 127 && each != '%'),
                "'%s' is not a valid time",
                when);
        for (List<String> command : commands) {
            for (String word : command) {
                Check.argument(QUOTABLE.matcher(word).matches(), "'%s' cannot be written into a schedule", word);
            }
            String program = command.get(0);
            Check.argument(
                    PLAIN.matcher(program.replace(" ", "")).matches(),
                    "'%s' cannot be written into a schedule",
                    program);
        }
        for (String value : environment.values()) {
            Check.argument(
                    QUOTABLE.matcher(value).matches() && !value.contains("\""),
                    "'%s' cannot be written into a schedule",
                    value);
        }
    }

    public BackupSchedule(
            ScheduledJobKind purpose,
            RepositoryIdentity repository,
            Optional<RepositoryIdentity> copiedTo,
            String name,
            String when,
            String user,
            List<List<String>> commands) {
        this(purpose, repository, copiedTo, name, when, user, commands, Map.of());
    }

    public BackupSchedule withEnvironment(Map<String, String> variables) {
        return new BackupSchedule(purpose, repository, copiedTo, name, when, user, commands, variables);
    }

    /** Returns the cluster that an existing unit or crontab backs up, or empty for an unrelated file. */
    public static Optional<String> parseCluster(String file) {
        return CLUSTER.matcher(file)
                .results()
                .map(given -> given.group().strip().substring("--".length()))
                .findFirst();
    }

    /** Returns the option and value that select a result of {@link #parseCluster}. */
    public static List<String> clusterArguments(String cluster) {
        return List.of(("--" + cluster).split(" ", 2));
    }

    /**
     * Returns the repository that owns a unit or crontab. Version 1.0.0 did not record the owner; in its files, a name
     * that differs from the directory's name was chosen by the operator.
     *
     * @param name the schedule's name
     * @return empty if the file runs no raftkvctl command
     */
    public static Optional<RepositoryIdentity> parseOwner(String file, String name) {
        return REPOSITORY
                .matcher(file)
                .results()
                .map(given -> new RepositoryAddress(given.group(1)))
                .findFirst()
                .map(address -> RepositoryIdentity.parse(file, name)
                        .orElseGet(() -> new RepositoryIdentity(name, address, !name.equals(address.defaultName()))));
    }

    /** Returns the directory to which a unit or crontab writes its metrics. */
    static Optional<Path> parseMetricsDirectory(String file) {
        return METRICS.matcher(file)
                .results()
                .map(given -> Path.of(ValueParsers.unquote(given.group(1))))
                .findFirst();
    }

    /** Returns the repository to which a unit or crontab copies its backups. */
    static Optional<RepositoryIdentity> parseCopyTarget(String file) {
        int lines = file.indexOf(COPIED_TO);
        return (lines < 0
                        ? Optional.<RepositoryIdentity>empty()
                        : RepositoryIdentity.parse(file.substring(lines), "unnamed"))
                .map(owner -> owner.named()
                        ? owner
                        : new RepositoryIdentity(owner.address().defaultName(), owner.address(), false));
    }

    private String header() {
        return GENERATED_HEADER
                + repository.commentLine()
                + copiedTo.map(owner -> COPIED_TO + owner.commentLine()).orElse("");
    }

    private String environmentForSystemd() {
        return environment.entrySet().stream()
                .map(variable -> "Environment=\"" + variable.getKey() + "="
                        + variable.getValue().replace("%", "%%") + "\"\n")
                .collect(Collectors.joining());
    }

    private String environmentForCron() {
        return environment.entrySet().stream()
                .map(variable -> variable.getKey() + "=\"" + variable.getValue() + "\"\n")
                .collect(Collectors.joining());
    }

    private static String forSystemd(List<String> command) {
        return command.stream()
                .map(word -> PLAIN.matcher(word).matches()
                        ? word
                        : "\"" + word.replace("\"", "\\\"").replace("%", "%%").replace("$", "$$") + "\"")
                .collect(Collectors.joining(" "));
    }

    /** Quotes a command for the shell, and escapes percent signs, which cron treats as the end of the command. */
    private static String forCron(List<String> command) {
        return command.stream()
                .map(word -> PLAIN.matcher(word).matches()
                        ? word
                        : "'" + word.replace("'", "'\\''").replace("%", "\\%") + "'")
                .collect(Collectors.joining(" "));
    }

    public boolean hasTimer() {
        return purpose == ScheduledJobKind.BACKUP || purpose == ScheduledJobKind.DRILL;
    }

    /** Returns the unit to enable, or empty if another job starts this one. */
    public Optional<String> enabledUnit() {
        if (purpose == ScheduledJobKind.CONTINUOUS) {
            return Optional.of(service());
        }
        return hasTimer() ? Optional.of(timer()) : Optional.empty();
    }

    public String timer() {
        return purpose.unitPrefix + name + ".timer";
    }

    /** Returns the unit line that starts the copy service after a backup, even a failed one. */
    private String copyTriggerLine(String setting) {
        return purpose == ScheduledJobKind.BACKUP && copiedTo.isPresent()
                ? setting + "=-/bin/systemctl start --no-block " + ScheduledJobKind.COPY.unitPrefix + name
                        + ".service\n"
                : "";
    }

    public String service() {
        return purpose.unitPrefix + name + ".service";
    }

    String failureService() {
        return purpose.unitPrefix + name + "-failed.service";
    }

    /** Returns the file name for {@code /etc/cron.d}, where cron ignores names that contain a dot. */
    public String crontab() {
        return purpose.unitPrefix + name.replace('.', '-');
    }

    /**
     * Returns the unit files by name. The service has a low CPU weight, because it competes with other units, including
     * the agent's.
     */
    public Map<String, String> units() {
        String description = purpose.description + name;
        if (purpose == ScheduledJobKind.CONTINUOUS) {
            return Map.of(service(), continuousService(description));
        }
        StringBuilder run = new StringBuilder(header())
                .append("[Unit]\nDescription=RaftKV ")
                .append(description)
                .append("\nWants=network-online.target\nAfter=network-online.target\nOnFailure=")
                .append(failureService())
                .append(
                        "\n\n[Service]\nType=oneshot\nUMask=0077\nTimeoutStopSec=infinity\nCPUWeight=10\nIOSchedulingClass=idle\n")
                .append(environmentForSystemd());
        for (int i = 0; i < commands.size(); i++) {
            run.append(i == 0 ? "ExecStart=" : "ExecStopPost=")
                    .append(forSystemd(commands.get(i)))
                    .append('\n');
        }
        run.append(copyTriggerLine("ExecStopPost"));
        Map<String, String> units = new TreeMap<>();
        units.put(service(), run.toString());
        if (hasTimer()) {
            units.put(
                    timer(),
                    header() + "[Unit]\nDescription=RaftKV " + description + ", scheduled\n\n[Timer]\nOnCalendar="
                            + when
                            + "\nPersistent=true\nRandomizedDelaySec="
                            + (ScheduleExpressionValidator.isAtMostHourly(when) ? RANDOMIZED_DELAY : "0")
                            + "\nFixedRandomDelay=true\n\n[Install]\nWantedBy=timers.target\n");
        }
        units.put(
                failureService(),
                header() + "[Unit]\nDescription=Report that the RaftKV " + description
                        + " failed\n\n[Service]\nType=oneshot\n" + copyTriggerLine("ExecStartPre")
                        + "ExecStart=/usr/bin/logger -p daemon.err -t raftkv-backup --"
                        + " " + description + " failed, see journalctl -u " + service() + "\n");
        return units;
    }

    /**
     * Returns the crontab. The commands print nothing on success and one line on failure, which goes to syslog as well as to
     * cron, because cron discards it on a host without mail. Without a syslog daemon, logger must stay silent too.
     */
    public String cron() {
        List<String> runs = new ArrayList<>();
        commands.forEach(command -> runs.add(forCron(command)));
        String line = when + " " + user + " (" + String.join("; ", runs) + ") 2>&1 >/dev/null | $LOG";
        Check.argument(
                line.length() <= CRON_LINE_MAX,
                "the cron line would have %s characters, but cron allows at most %s; use shorter paths,"
                        + " or a systemd timer (without --cron)",
                line.length(),
                CRON_LINE_MAX);
        return header() + "PATH=" + CRON_PATH + "\n" + environmentForCron()
                + "LOG=\"logger -s --socket-errors=off -p daemon.err -t raftkv-backup\"\n" + line + "\n";
    }

    /**
     * Returns a service that is restarted indefinitely. Unlike the other jobs, it has the normal CPU and I/O weight,
     * because a delay loses data. Only its main process gets SIGTERM, so that ssh stays available to release the
     * repository lock.
     */
    private String continuousService(String description) {
        return header() + "[Unit]\nDescription=RaftKV " + description
                + "\nWants=network-online.target\nAfter=network-online.target remote-fs.target\nStartLimitIntervalSec=0\n"
                + "\n[Service]\nType=exec\nUMask=0077\nRestart=always\nRestartSec=10\nKillMode=mixed\n"
                + environmentForSystemd()
                + commands.stream()
                        .map(command -> "ExecStart=" + forSystemd(command) + "\n")
                        .collect(Collectors.joining())
                + "\n[Install]\nWantedBy=multi-user.target\n";
    }
}
