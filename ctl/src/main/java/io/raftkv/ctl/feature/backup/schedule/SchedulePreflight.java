package io.raftkv.ctl.feature.backup.schedule;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.host.CommandOutcome;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.schedule.BackupSchedule;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests a schedule's commands on this machine before they run unattended.
 *
 * @param user the user that will run the schedule
 * @param environment the variables that the schedule sets
 */
record SchedulePreflight(Host machine, String user, Map<String, String> environment) {
    private static final String ROOT = "root";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * The exit codes with which every later run would also fail. An unreachable cluster may recover and has its own
     * codes. The generic failure is included, because an unreadable repository has no specific code.
     */
    private static final Set<Integer> PERMANENT_FAILURES = Set.of(
            ExitCode.FAILURE.value(),
            126,
            127,
            ExitCode.USAGE.value(),
            ExitCode.NOT_FOUND.value(),
            ExitCode.KEY_NEEDED.value(),
            ExitCode.ACCESS_DENIED.value(),
            ExitCode.HOST_NOT_TRUSTED.value(),
            ExitCode.NOT_WRITABLE.value());

    /**
     * Performs a dry run of the command.
     *
     * @throws CtlException if the executable does not exist or the user cannot run the command
     */
    void run(List<String> command) {
        run(command, PERMANENT_FAILURES);
    }

    /** Performs a dry run that tolerates denied access, because the schedule's token is not available yet. */
    void runWithoutToken(List<String> command) {
        Set<Integer> permanentFailures = new HashSet<>(PERMANENT_FAILURES);
        permanentFailures.remove(ExitCode.ACCESS_DENIED.value());
        run(command, permanentFailures);
    }

    private void run(List<String> command, Set<Integer> permanentFailures) {
        requireProgram(command.get(0));
        String currentUser = System.getProperty("user.name");
        if (!machine.run(HostCommand.of("id", "-u", user)).isSuccess()) {
            throw CtlException.notFound("there is no user " + user + " on this machine", "--user USER");
        }
        if (!currentUser.equals(user) && !currentUser.equals(ROOT)) {
            return; // only root can switch users, and only root can install a schedule
        }
        List<String> commandLine = new ArrayList<>(command);
        commandLine.add("--dry-run");
        attempt("a dry run of the backup", commandLine, permanentFailures);
    }

    /**
     * Runs a read-only command, which needs no dry run. Call {@link #run} first, which checks that the executable and
     * the user exist.
     */
    void runReadOnly(String... command) {
        String currentUser = System.getProperty("user.name");
        if (currentUser.equals(user) || currentUser.equals(ROOT)) {
            attempt("a read of the second repository", List.of(command), PERMANENT_FAILURES);
        }
    }

    /**
     * Checks that the user can read the TLS files, because a dry run cannot distinguish an unreadable file from an
     * unreachable cluster. Call {@link #run} first.
     */
    void requireReadable(ClientTlsFiles files) {
        if (user.equals(ROOT) || !System.getProperty("user.name").equals(ROOT)) {
            return;
        }
        for (Optional<Path> given : List.of(files.ca(), files.certificate(), files.key())) {
            given.map(Path::toAbsolutePath).ifPresent(this::requireReadable);
        }
    }

    private void requireReadable(Path file) {
        HostCommand test = HostCommand.of("runuser", "-u", user, "--", "test", "-r", file.toString());
        if (!machine.run(test).isSuccess()) {
            throw CtlException.refused(
                    "the schedule would fail each time: user " + user + " cannot read " + file,
                    command("give that user access to the file and its directory (chmod go+x %s)", file.getParent())
                            + ", then install the schedule again; nothing was changed");
        }
    }

    private void attempt(String description, List<String> command, Set<Integer> permanentFailures) {
        List<String> commandLine = new ArrayList<>();
        if (!System.getProperty("user.name").equals(user)) {
            commandLine.addAll(List.of("runuser", "-u", user, "--"));
        }
        commandLine.addAll(List.of("env", "-i", "PATH=" + BackupSchedule.CRON_PATH));
        environment.forEach((name, value) -> commandLine.add(name + "=" + value));
        commandLine.addAll(command);
        CommandOutcome outcome;
        try {
            outcome = machine.run(
                    HostCommand.of(commandLine.toArray(String[]::new)).withTimeout(TIMEOUT));
        } catch (HostException timedOut) {
            return; // the command started and is waiting for an unreachable cluster
        }
        if (permanentFailures.contains(outcome.exitStatus())) {
            throw CtlException.refused(
                    "the schedule would fail each time: as user " + user + ", " + description + " exited with code "
                            + outcome.exitStatus() + ": " + outcome.errors().strip(),
                    "fix the error, then install the schedule again; nothing was changed");
        }
    }

    private static void requireProgram(String program) {
        if (!program.contains("/")) {
            return; // systemd, cron and the dry run all search the path for it
        }
        Path file = Path.of(program);
        if (!file.isAbsolute()) {
            throw CtlException.usage(
                    "scheduled jobs run in a different working directory, so " + program + " would not be found",
                    command("--program %s", file.toAbsolutePath().normalize()));
        }
        if (!Files.isExecutable(file) || Files.isDirectory(file)) {
            throw CtlException.notFound(
                    "there is no executable " + program + " on this machine, so the schedule could never run",
                    "--program FILE, with the full path of raftkvctl");
        }
    }
}
