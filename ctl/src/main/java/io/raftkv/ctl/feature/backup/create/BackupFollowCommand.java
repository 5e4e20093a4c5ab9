package io.raftkv.ctl.feature.backup.create;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.GracefulStopHandler;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.options.ChainLimitOptions;
import io.raftkv.ctl.feature.backup.options.IntervalOption;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.feature.backup.options.RateLimitOption;
import io.raftkv.ctl.feature.backup.options.RetentionOptions;
import io.raftkv.ctl.feature.backup.schedule.ScheduleCredentials;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            "On Ctrl-C or SIGTERM, the command attempts a final upload for up to 30 seconds, and exits with"
                    + " code 3 if that fails.",
            "To run it as a service, use 'raftkvctl backup schedule install --continuous'."
        },
        footer = {
            "raftkvctl backup follow --repo main --keep-daily 7",
            "raftkvctl backup follow --repo offsite --interval 1m"
        })
public final class BackupFollowCommand extends ChangeCommand {
    /** An idle cluster gets no other backup, and checks of the backup age allow for a little more than a day. */
    private static final Duration FULL_INTERVAL = Duration.ofDays(1);

    /** Well below the 90 seconds after which systemd kills a service. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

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

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        NamedRepository location = repository.location(invocation);
        ReopenableStorage reopenable = hold(new ReopenableStorage(invocation, location.address()));
        GracefulStopHandler stop = hold(new GracefulStopHandler(invocation.output()));
        FollowThreads threads = new FollowThreads(stop, STOP_TIMEOUT);
        FollowedRepository followed = new FollowedRepository(
                reopenable::current,
                location,
                () -> keyFile.key(invocation, location.keyFile()),
                Clock.systemUTC(),
                threads.cancelOnStop(),
                invocation::warn);
        Repository opened = followed.open();
        LiveFollowedCluster cluster = new LiveFollowedCluster(
                invocation, requestOptions(), opened.marker().id());
        FollowSettings settings = new FollowSettings(
                interval.forRepository(opened),
                chainLimit.limit(FULL_INTERVAL),
                chainLimit.extraFullBackups(),
                keep.isGiven() ? Optional.of(keep.policy()) : Optional.empty(),
                keep.givenClusters());
        Plan plan = plan(invocation, reopenable.current(), settings);
        if (isDryRun()) {
            cluster.state(0);
        }
        return Change.printing(invocation, plan, Consent.NOT_NEEDED, () -> {
            invocation.info(plan.title() + "; press Ctrl-C to stop");
            FollowRecovery recovery = new FollowRecovery(
                    reopenable::reopen, new EnvironmentCredentials(invocation, location.address())::rejectedBy);
            FollowReporter reporter = new FollowReporter(
                    invocation.output(),
                    reopenable::current,
                    metrics,
                    invocation.context().name(),
                    RepositoryOption.owner(invocation, location),
                    cluster::recordError,
                    recovery);
            BackupFollower follower = new BackupFollower(cluster, followed, settings, threads, reporter);
            FollowLoop loop = new FollowLoop(
                    follower,
                    settings.interval(),
                    threads,
                    recovery,
                    reporter,
                    failure -> ScheduleCredentials.explain(invocation, failure));
            Optional<Boolean> uploaded = threads.run(loop::run);
            reportStop(invocation, location, uploaded);
            return uploaded.orElse(false) ? ExitCode.OK : ExitCode.PARTIAL;
        });
    }

    /** A rate limit indicates a slow link, so the node then compresses the archives before it sends them. */
    private BackupRequestOptions requestOptions() {
        int limit = rate.kibibytesPerSecond();
        return new BackupRequestOptions(false, limit, limit == 0);
    }

    /** @param uploaded whether the final upload succeeded, or empty if it timed out */
    private static void reportStop(Invocation invocation, NamedRepository location, Optional<Boolean> uploaded) {
        if (uploaded.isEmpty()) {
            invocation.warn("the final upload did not finish within " + HumanDuration.format(STOP_TIMEOUT));
        }
        invocation.info((uploaded.orElse(false)
                        ? "Stopped. All changes until the stop are backed up."
                        : "Stopped. The latest changes may not be backed up.")
                + command(
                        " The cluster reports a backup lag until you start again, or run: raftkvctl backup release %s",
                        location.name()));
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
