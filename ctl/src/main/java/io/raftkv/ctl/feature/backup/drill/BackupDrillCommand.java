package io.raftkv.ctl.feature.backup.drill;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.UnrestorableException;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup drill}, which tests a backup by restoring it to a temporary agent. */
@Command(
        name = "drill",
        description = {
            "Test a backup by restoring it to a temporary agent on this machine.",
            "The drill verifies the archive, hashes every key, and starts an agent on the restored data. If the live"
                    + " cluster is reachable, the drill compares a sample of the restored values with the live"
                    + " values. The drill also measures the restore time and records the result in the catalog.",
            "The restored data is removed afterward. Exits with code 11 if the restored data does not"
                    + " match the backup's expected contents."
        },
        footer = {
            "raftkvctl backup drill --repo main",
            "raftkvctl backup drill --repo main --random-time",
            "raftkvctl backup drill b-20261217T020001Z --repo main --sample 1000 --work-dir /mnt/scratch"
        })
public final class BackupDrillCommand extends ChangeCommand {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration LIVE_REQUEST_TIMEOUT = Duration.ofSeconds(3);

    @Parameters(
            arity = "0..1",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup ID from a repository, 'latest', or a file (default: the newest usable backup).")
    private String what;

    @Option(
            names = "--sample",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of values to compare, sampled from all keys (default: ${DEFAULT-VALUE}).")
    private int sampleSize;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Random seed for the sample. To compare the same keys again, use the seed printed by an"
                    + " earlier drill.")
    private Long seed;

    @Option(
            names = "--random-time",
            description = "Restore a random moment in the recovery window instead of the newest backup.")
    private boolean randomTime;

    @Mixin
    private WorkDirectoryOption workDirectory;

    @Mixin
    private MetricsDirOption metrics;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (sampleSize < 0) {
            throw CtlException.usage("--sample must not be negative: " + sampleSize);
        }
        if (randomTime && what != null) {
            throw CtlException.usage("specify either a backup or --random-time");
        }
        if (seed == null) {
            seed = ThreadLocalRandom.current().nextLong(Integer.MAX_VALUE);
        }
        Path agentBinary = AgentBinaryLocator.find(invocation.environment());
        Path directory = workDirectory.choose(invocation);
        DrillTarget subject = subject(invocation);
        return Change.printing(
                invocation,
                plan(subject, directory),
                Consent.NOT_NEEDED,
                () -> drillAndRecord(invocation, subject, agentBinary, directory));
    }

    private ExitCode drillAndRecord(Invocation invocation, DrillTarget subject, Path agentBinary, Path directory)
            throws IOException {
        StopWatch watch = new StopWatch();
        ExitCode code = ExitCode.FAILURE;
        try {
            DrillResult result = result(invocation, subject, agentBinary, directory);
            code = ExitCode.OK;
            invocation.print(DrillReport.of(subject.name(), result));
            return code;
        } catch (IOException | RuntimeException e) {
            code = CtlException.exitCodeOf(e);
            throw e;
        } finally {
            ExitCode finalCode = code;
            metrics.write(
                    invocation.output(),
                    into -> subject.writeMetrics(into, invocation.context().name(), finalCode, watch.lapMillis()));
        }
    }

    /**
     * Runs the drill and records whether the backup is restorable. Only this method records that, because other
     * failures say nothing about the backup.
     */
    private DrillResult result(Invocation invocation, DrillTarget subject, Path agentBinary, Path directory)
            throws IOException {
        Output output = invocation.output();
        try {
            DrillResult result = drill(invocation, subject, agentBinary, directory);
            int different = result.values().different().size();
            if (different > 0) {
                result.values()
                        .different()
                        .forEach(key ->
                                output.warnUnlessQuiet("this key has a different value in the live cluster: " + key));
                throw new UnrestorableException(
                        different + " of " + result.values().sampled()
                                + command(
                                        " sampled values differ from the live cluster, at the same revision (--seed %s)",
                                        result.values().seed()));
            }
            subject.recordSuccess(output);
            return result;
        } catch (UnrestorableException e) {
            recordFailure(() -> subject.recordFailure(e.getMessage(), output), output);
            throw new BackupInvalidException(subject.archive(), e.getMessage());
        } catch (BackupInvalidException e) {
            recordFailure(() -> subject.recordFailure(e, output), output);
            throw e;
        }
    }

    private interface CatalogUpdate {
        void write() throws IOException;
    }

    /** Records a failed drill and only warns if that fails, so that the bad backup is still reported to the user. */
    private static void recordFailure(CatalogUpdate failure, Output output) {
        try {
            failure.write();
        } catch (IOException | RuntimeException e) {
            output.warn("this failure was not recorded in the catalog: " + ErrorMessages.of(e));
        }
    }

    private DrillResult drill(Invocation invocation, DrillTarget subject, Path agentBinary, Path directory)
            throws IOException, UnrestorableException {
        Output output = invocation.output();
        OfflineAgentRunner offlineAgent =
                new OfflineAgentRunner(invocation.hosts().thisMachine(), agentBinary.toString(), false);
        DrillSampling sampling = new DrillSampling(sampleSize, seed);
        BackupDrill drill = new BackupDrill(
                agentBinary,
                offlineAgent,
                invocation.explicitTimeout().orElse(READY_TIMEOUT),
                sampling,
                liveClient(invocation));
        TemporaryRestoreDirectory.requireDiskSpace(directory, subject.contentBytes());
        StopWatch watch = new StopWatch();
        try (InterruptHook ignored = InterruptHook.withMessage(
                        output, () -> "interrupted: the backup is unchanged, and the restored data is being removed");
                TemporaryRestoreDirectory place = TemporaryRestoreDirectory.create(
                        directory,
                        left -> output.warnUnlessQuiet(
                                "removed the files of an earlier drill that was killed: " + left));
                StepProgressDisplay progress = new StepProgressDisplay(output)) {
            RestorePoint point;
            try (var kept = subject.lockAgainstDeletion(output)) {
                point = subject.verify(place.interruptible(progress.step("verify")));
                TemporaryRestoreDirectory.requireDiskSpace(directory, point.sizeBytes());
                place.unpack(point, subject.key(), progress.step("unpack"));
            }
            progress.close();
            output.info("Unpacked " + HumanSize.format(point.sizeBytes())
                    + "; reading every key, then starting an agent on the data");
            return drill.verifyRestore(point, watch.lapMillis(), place);
        }
    }

    /**
     * Returns a client for the live cluster, which need not be reachable, because a drill runs where the backups are
     * stored.
     */
    private static Optional<AgentClient> liveClient(Invocation invocation) {
        return Optional.of(
                invocation.client().withTimeout(invocation.explicitTimeout().orElse(LIVE_REQUEST_TIMEOUT)));
    }

    private DrillTarget subject(Invocation invocation) throws IOException {
        boolean inRepository =
                what == null || what.equals(Repository.LATEST) || BackupId.isReference(what) || repository.isGiven();
        if (!inRepository) {
            Path archive = TildeExpander.of(what);
            Optional<Path> configured = RepositoryOption.keyFileFor(invocation, archive);
            keyFile.requireEncrypted(configured, List.of(archive));
            return DrillTarget.file(archive, keyFile.key(invocation, configured));
        }
        var location = repository.location(invocation);
        Repository opened = RepositoryOption.open(invocation, location);
        RepositoryIdentity owner = RepositoryOption.owner(invocation, location);
        Optional<BackupKey> key = keyFile.key(invocation, location.keyFile());
        BackupSelector selector = BackupSelector.of(opened, LiveHistory.find(invocation));
        DrillTarget subject = randomTime
                ? DrillTarget.randomMoment(
                        opened, selector, owner, invocation.pinnedCluster(), key, seed, invocation.output())
                : DrillTarget.cataloged(
                        opened, selector, owner, what, invocation.pinnedCluster(), key, invocation.output());
        subject.entries().forEach(entry -> keyFile.requireEncryptedEntry(location, entry));
        return subject;
    }

    private Plan plan(DrillTarget subject, Path directory) {
        return new Plan(
                "Test backup " + subject.name(),
                List.of(
                        "verify " + subject.archive(),
                        "unpack it under " + directory,
                        "read, count and hash every key",
                        "start an agent on the data, on loopback only and isolated from other agents",
                        "compare " + sampleSize + " values with the live cluster, if it is reachable",
                        "remove the restored data, and record the result in the catalog"),
                List.of());
    }

    /** Formats the report of a successful drill. */
    static final class DrillReport {
        private DrillReport() {}

        private record Drilled(String backup, DrillResult result) {}

        /**
         * Builds the report.
         *
         * @param backup the backup's ID or path
         */
        static CommandReport of(String backup, DrillResult result) {
            DrillTimings drillTimings = result.times();
            return CommandReport.of("BackupDrilled", new Drilled(backup, result))
                    .line(
                            Cell.of("✓ ", TextStyle.GOOD),
                            backup,
                            "  restored to index " + result.index() + ", " + Instant.ofEpochMilli(result.stampMillis()))
                    .line(
                            Cell.of("✓ ", TextStyle.GOOD),
                            result.keyCount() + " keys, each read and hashed  state hash " + result.stateHash())
                    .line(
                            Cell.of("✓ ", TextStyle.GOOD),
                            "a temporary agent served the data; ",
                            describe(result.values()))
                    .line("a restore takes " + formatDuration(drillTimings.restoreMillis()) + " here: "
                            + formatDuration(drillTimings.readMillis())
                            + " to read and unpack it, " + formatDuration(drillTimings.startMillis())
                            + " until an agent is ready  (the checks took " + formatDuration(drillTimings.proofMillis())
                            + ")")
                    .name(backup);
        }

        private static String describe(ValueComparisonResult values) {
            String sampled = values.sampled() + command(" values sampled (--seed %s)", values.seed());
            int compared = values.same() + values.changedSince();
            if (compared == 0 && values.notCompared() != null) {
                return sampled + ", not compared with the live cluster: " + values.notCompared();
            }
            return sampled + ": " + values.same() + " match the live cluster, " + values.changedSince()
                    + " changed since the backup"
                    + (values.notCompared() == null ? "" : ", the rest not compared: " + values.notCompared());
        }

        private static String formatDuration(long millis) {
            return HumanDuration.format(Duration.ofMillis(millis));
        }
    }
}
