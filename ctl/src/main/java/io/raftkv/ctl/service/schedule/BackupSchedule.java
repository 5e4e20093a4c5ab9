package io.raftkv.ctl.service.schedule;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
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
 * A backup that is made, copied or tried, again and again.
 *
 * @param repository that its files belong to
 * @param name of the units and of the crontab, from that of the repository
 * @param copiedTo another repository that gets what is new in this one after each run
 * @param when {@code OnCalendar=} of systemd, or the five fields of cron
 * @param user that runs it; only cron asks
 * @param commands one after the other, each as words, also after one that failed: a full disk stops the backup, and
 *     only the pruning after it makes room for the next one
 */
public record BackupSchedule(
        ScheduledJobKind purpose,
        RepositoryIdentity repository,
        Optional<RepositoryIdentity> copiedTo,
        String name,
        String when,
        String user,
        List<List<String>> commands) {

    /** The first option of a command that says whose backups these are. */
    private static final Pattern CLUSTER = Pattern.compile(" --(context|endpoints) \\S+");

    private static final Pattern METRICS = Pattern.compile(" --metrics-dir (\"[^\"]+\"|'[^']+'|\\S+)");

    private static final Pattern REPOSITORY = Pattern.compile(" --repo (\\S+)");

    /** A word that neither a shell, nor systemd, nor cron reads anything into. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:=@,+-]+");

    /** In quotes, all other characters mean themselves; only backslashes do not mean the same to all versions of cron. */
    private static final Pattern QUOTABLE = Pattern.compile("[^\\p{Cntrl}\\\\]+");

    /** Before the lines that say which repository gets the copies. */
    private static final String COPIED_TO = "# Copied to:\n";

    /**
     * Spreads the load of many hosts, and always by the same time on one: a random delay starves what reboots often.
     */
    private static final String RANDOMIZED_DELAY = "10m";

    /** Longer lines are not run by cron. */
    private static final int CRON_LINE_MAX = 998;

    /** Where cron looks for programs. */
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
            Check.argument(PLAIN.matcher(program).matches(), "'%s' cannot be written into a schedule", program);
        }
    }

    /** Whose schedule a unit or a crontab is that was written before; empty for a file of somebody else. */
    public static Optional<String> parseCluster(String file) {
        return CLUSTER.matcher(file)
                .results()
                .map(given -> given.group().strip().substring("--".length()))
                .findFirst();
    }

    /**
     * Whose a unit or a crontab is. Version 1.0.0 did not write that down. There, a name that is not that of the
     * directory was given by the operator.
     *
     * @param name of the schedule
     * @return empty for one that starts no command of ours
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

    /** Where the runs of a unit or a crontab leave their figures. */
    static Optional<Path> parseMetricsDirectory(String file) {
        return METRICS.matcher(file)
                .results()
                .map(given -> Path.of(ValueParsers.unquote(given.group(1))))
                .findFirst();
    }

    /** The repository that gets the copies of what a unit or a crontab backs up. */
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

    private static String forSystemd(List<String> command) {
        return command.stream()
                .map(word -> PLAIN.matcher(word).matches()
                        ? word
                        : "\"" + word.replace("\"", "\\\"").replace("%", "%%").replace("$", "$$") + "\"")
                .collect(Collectors.joining(" "));
    }

    /** For the shell; before it comes cron itself, which ends the command at a percent sign. */
    private static String forCron(List<String> command) {
        return command.stream()
                .map(word -> PLAIN.matcher(word).matches()
                        ? word
                        : "'" + word.replace("'", "'\\''").replace("%", "\\%") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Whether it has a timer of its own. */
    public boolean hasTimer() {
        return purpose != ScheduledJobKind.COPY;
    }

    public String timer() {
        return purpose.unitPrefix + name + ".timer";
    }

    /** The line with which systemd starts the copies after a backup, whether that went well or not. */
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

    /** The name of the file in {@code /etc/cron.d}, which ignores names with a dot. */
    public String crontab() {
        return purpose.unitPrefix + name.replace('.', '-');
    }

    /** Unit files by name. A backup has little weight: units are weighed against each other, an agent's among them. */
    public Map<String, String> units() {
        String description = purpose.description + name;
        StringBuilder run = new StringBuilder(header())
                .append("[Unit]\nDescription=RaftKV ")
                .append(description)
                .append("\nWants=network-online.target\nAfter=network-online.target\nOnFailure=")
                .append(failureService())
                .append(
                        "\n\n[Service]\nType=oneshot\nUMask=0077\nTimeoutStopSec=infinity\nCPUWeight=10\nIOSchedulingClass=idle\n");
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
                            + (ScheduleExpressions.isAtMostHourly(when) ? RANDOMIZED_DELAY : "0")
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

    /** Mails what is printed: nothing on success, one line on a failure. */
    public String cron() {
        List<String> runs = new ArrayList<>();
        commands.forEach(command -> runs.add(forCron(command)));
        String line = when + " " + user + " " + String.join(" >/dev/null; ", runs) + " >/dev/null";
        Check.argument(
                line.length() <= CRON_LINE_MAX,
                "the cron line would have %s characters, but cron allows at most %s; use shorter paths,"
                        + " or a systemd timer (without --cron)",
                line.length(),
                CRON_LINE_MAX);
        return header() + "PATH=" + CRON_PATH + "\n" + line + "\n";
    }
}
