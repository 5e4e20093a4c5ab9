package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.GracefulStopHandler;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.RepositoryStorage;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl backup follow}, which backs up a cluster continuously. */
@Command(
        name = "follow",
        description = {
            "Back up the cluster continuously, until you stop the command.",
            "New changes are uploaded as incremental backups at each interval, and small archives are"
                    + " merged. You can then restore any moment. With any --keep-* option, old backups are pruned.",
            "The command moves to another node if one fails, waits for an unreachable cluster or"
                    + " repository, and starts a new chain after a restore.",
            "To run it as a service, use 'raftkvctl backup schedule install --continuous'."
        },
        footer = {
            "raftkvctl backup follow --repo main --keep-daily 7",
            "raftkvctl backup follow --repo offsite --interval 1m"
        })
final class BackupFollowCommand extends CtlCommand {
    /** An idle cluster gets no other backup, and checks of the backup age allow for a little more than a day. */
    private static final Duration FULL_INTERVAL = Duration.ofDays(1);

    private static final Duration FIRST_RETRY = Duration.ofMillis(250);
    private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** Before the first success, these codes indicate a wrong option or credential, which waiting does not fix. */
    private static final Set<ExitCode> SETUP_ERRORS = Set.of(
            ExitCode.USAGE,
            ExitCode.NOT_FOUND,
            ExitCode.KEY_NEEDED,
            ExitCode.ACCESS_DENIED,
            ExitCode.HOST_NOT_TRUSTED,
            ExitCode.NOT_WRITABLE);

    @Mixin
    private IntervalOption interval;

    @Mixin
    private ChainLimitOptions chainLimit;

    @Mixin
    private RetentionOptions keep;

    @Mixin
    private RateLimitOption rate;

    @Mixin
    private MetricsDirOption metrics;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        NamedRepository location = repository.location(invocation);
        // A rate limit indicates a slow link, so the node then compresses the archives before it sends them.
        int limit = rate.kibibytesPerSecond();
        FollowedCluster cluster =
                new LiveFollowedCluster(invocation, new BackupRequestOptions(false, limit, limit == 0));
        RepositoryStorage storage = RepositoryOption.storage(invocation, location.address());
        FollowReporter reporter = new FollowReporter(
                invocation.output(),
                storage,
                metrics,
                invocation.context().name(),
                RepositoryOption.owner(invocation, location));
        try (GracefulStopHandler stop = new GracefulStopHandler(invocation.output())) {
            FollowedRepository followed = new FollowedRepository(
                    storage,
                    location,
                    () -> keyFile.key(invocation, location.keyFile()),
                    Clock.systemUTC(),
                    cancelOn(stop),
                    invocation::warn);
            FollowSettings settings = new FollowSettings(
                    interval.forRepository(followed.open()),
                    chainLimit.limit(FULL_INTERVAL),
                    keep.isGiven() ? Optional.of(keep.policy()) : Optional.empty(),
                    keep.givenClusters());
            Plan plan = plan(invocation, storage, settings);
            if (change.dryRun()) {
                cluster.state(0);
            }
            if (!new ConfirmationPrompt(invocation, change).proceedUnlessDryRun(plan)) {
                return ExitCode.OK;
            }
            invocation.info(plan.title() + "; press Ctrl-C to stop");
            ExecutorService background = Executors.newSingleThreadExecutor(DaemonThreads.factory("backup-job"));
            try {
                follow(
                        new BackupFollower(cluster, followed, settings, background, reporter),
                        settings.interval(),
                        reporter,
                        stop);
            } finally {
                background.shutdown();
                pause(Deadline.in(STOP_TIMEOUT), background::isTerminated);
            }
        }
        invocation.info(
                "Stopped. The cluster reports a backup lag until you start again, or run: raftkvctl backup release "
                        + location.name());
        return ExitCode.OK;
    }

    private static void follow(
            BackupFollower follower, Duration interval, FollowReporter reporter, BooleanSupplier stop)
            throws IOException {
        boolean hasSucceeded = false;
        Duration retry = FIRST_RETRY;
        while (!stop.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            Deadline next = Deadline.in(interval);
            try {
                reporter.stepStarted();
                follower.step();
                reporter.stepSucceeded();
                hasSucceeded = true;
                retry = FIRST_RETRY;
            } catch (IOException | UncheckedIOException | CtlException e) {
                if (stop.getAsBoolean()) {
                    return;
                }
                if (!hasSucceeded && SETUP_ERRORS.contains(CtlException.exitCodeOf(e))) {
                    throw e;
                }
                reporter.stepFailed(e);
                next = Deadline.in(Collections.max(List.of(retry, follower.retryDelay())));
                retry = Collections.min(List.of(retry.multipliedBy(2), interval));
            }
            pause(next, stop);
        }
    }

    private static void pause(Deadline until, BooleanSupplier done) {
        while (!until.isExpired()
                && !done.getAsBoolean()
                && !Thread.currentThread().isInterrupted()) {
            until.pause(STOP_POLL_INTERVAL);
        }
    }

    private static BackupProgressListener cancelOn(BooleanSupplier stop) {
        return (doneBytes, totalBytes) -> {
            if (stop.getAsBoolean()) {
                throw new CtlException(ExitCode.INTERRUPTED, "the transfer was canceled");
            }
        };
    }

    private static Plan plan(Invocation invocation, RepositoryStorage storage, FollowSettings settings) {
        return new Plan(
                "Back up " + invocation.context().name() + " to " + storage.location() + " every "
                        + HumanDuration.format(settings.interval()),
                List.of(
                        "continue the newest backup chain, or start one with a full backup",
                        "upload and verify the new changes at each interval"),
                List.of(
                        "the nodes keep the log that is not backed up yet",
                        settings.retention()
                                .map(policy -> "old backups are deleted (keep " + policy.describe() + ")")
                                .orElse("all history is kept, because no --keep-* option was given")));
    }
}
