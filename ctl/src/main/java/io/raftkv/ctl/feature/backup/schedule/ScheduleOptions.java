package io.raftkv.ctl.feature.backup.schedule;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.ctl.service.schedule.ScheduleExpressionValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a backup schedule and the location of its files. */
final class ScheduleOptions {
    @Mixin
    private RepositoryOption repository;

    @Option(names = "--cron", description = "The schedule is a file in /etc/cron.d, not a systemd timer.")
    private boolean cron;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Alternative directory for the schedule files, such as a package's build directory."
                    + " With this option, running timers are not affected and none are started.")
    private Path directory;

    RepositoryOption repository() {
        return repository;
    }

    boolean cron() {
        return cron;
    }

    /** Returns whether the files are for this machine rather than for a package. */
    boolean isForThisMachine() {
        return directory == null;
    }

    /** Returns whether systemd must be notified of changes. */
    boolean notifiesSystemd() {
        return !cron && directory == null;
    }

    Path directory() {
        return directory(cron);
    }

    private Path directory(boolean forCron) {
        return directory != null
                ? directory.toAbsolutePath().normalize()
                : forCron ? InstalledScheduleFinder.CRON : InstalledScheduleFinder.SYSTEMD;
    }

    RepositoryIdentity owner(Invocation invocation) {
        return RepositoryOption.owner(invocation, repository.location(invocation));
    }

    InstalledScheduleFinder installed() {
        return new InstalledScheduleFinder(directory(), cron);
    }

    /**
     * Returns the command for the repository's schedule under the other scheduler (cron or systemd), if it has one
     * there.
     */
    Optional<String> otherSchedulerCommand(String verb, RepositoryIdentity owner) throws IOException {
        return new InstalledScheduleFinder(directory(!cron), !cron).of(owner).isEmpty()
                ? Optional.empty()
                : Optional.of(suggest(verb, owner.repoArgument(), !cron));
    }

    /** Returns a command line to suggest to the user. */
    String suggest(String verb, String repo, boolean forCron) {
        return command("raftkvctl backup schedule %s --repo %s", verb, repo)
                + (forCron ? " --cron" : "")
                + (directory == null ? "" : command(" --dir %s", directory));
    }

    CtlException notFound(String verb, RepositoryIdentity owner) throws IOException {
        String install = verb.equals("show") ? suggest("install", owner.repoArgument(), cron) : null;
        return CtlException.notFound(
                "there is no schedule for " + owner.repoArgument() + " in " + directory(),
                otherSchedulerCommand(verb, owner)
                        .map(command -> "a schedule exists in " + directory(!cron) + ": " + command)
                        .orElse(install));
    }

    /**
     * Validates and returns a schedule expression.
     *
     * @param option the option that supplied it, for the error message
     */
    String requireTime(Invocation invocation, String option, String when) {
        Optional<String> problem = cron
                ? ScheduleExpressionValidator.validateCron(when)
                : ScheduleExpressionValidator.validateSystemd(
                        when, invocation.hosts().thisMachine());
        if (problem.isPresent()) {
            throw CtlException.usage(option + " '" + when + "' " + problem.get());
        }
        return when;
    }

    Path requireWritable(String commandLine) {
        Path path = directory();
        if (directory == null
                && !Files.isWritable(path)
                && !System.getProperty("user.name").equals("root")) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE,
                    "only root can change schedules on this machine",
                    "sudo --preserve-env=HOME " + commandLine);
        }
        if (Files.isDirectory(path)) {
            WritableDirectoryCheck.requireWritable(path);
        }
        return path;
    }
}
