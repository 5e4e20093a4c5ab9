package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.backup.ContinuationRefusedException;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.CatalogConsistencyCheck;
import io.raftkv.ctl.service.repository.CrashingStorage;
import io.raftkv.ctl.service.repository.ForwardingStorage;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.ExtraFullBackupPolicy;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import io.raftkv.ctl.service.repository.catalog.RecoveryRange;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.repository.s3.FakeS3;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests continuous backup ({@code backup follow}) into a real directory, with a manual clock. Each step uploads a small
 * incremental archive. Merges and scheduled full backups wait in {@code jobs} until a test runs them.
 */
@Tag("slow")
final class BackupFollowerTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    /** This many uploaded archives (merge level 0) are merged into one of level 1. A full backup has no level. */
    private static final int UPLOADS_PER_MERGE = 24;

    @TempDir
    private Path home;

    private final Queue<Runnable> jobs = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();
    private Instant now = Instant.parse("2026-03-01T12:00:00Z");
    private Optional<BackupRetentionPolicy> retention = Optional.empty();
    private Optional<ExtraFullBackupPolicy> extraFullBackups = Optional.empty();
    private FakeFollowedCluster cluster;
    private Path directory;
    private BackupFollower follower;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeFollowedCluster(home.resolve("data"));
        directory = home.resolve("repository");
        Repository.init(DirectoryStorage.of(directory), Optional.empty(), Optional.empty(), now);
        restart(DirectoryStorage.of(directory));
        follower.step();
    }

    @Test
    void shouldUploadNothingForBookkeepingEntries() throws IOException {
        cluster.writeBookkeeping();
        follower.step();
        assertThat(entries()).hasSize(1);

        writeAndStep(1);
        assertThat(entries()).hasSize(2);
        assertThat(cluster.position.index()).isEqualTo(cluster.applied);
    }

    @Test
    void shouldNeitherListTheArchivesNorKeepTheLockInAnInterval() throws IOException {
        Set<String> listed = new HashSet<>();
        restart(new ForwardingStorage(DirectoryStorage.of(directory)) {
            @Override
            public List<StorageItem> list(String name) throws IOException {
                listed.add(name);
                return super.list(name);
            }
        });
        follower.step();
        listed.clear();

        writeAndStep(3);

        assertThat(listed).containsExactly("locks");
        assertThat(repository().holders()).isEmpty();
    }

    @Test
    void shouldKeepUploadingDuringAMergeAndDeleteSmallArchivesOnlyAfterTheGracePeriod() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE + 3);
        assertRestorableWithoutGaps();
        List<CatalogEntry> small = entries().subList(1, UPLOADS_PER_MERGE + 4);

        jobs.remove().run();
        writeAndStep(1);
        assertThat(newestChain().archives())
                .extracting(CatalogEntry::mergeLevel)
                .containsExactly(null, 1, 0);
        assertThat(entries()).containsAll(small);

        pruneAfterGracePeriod();
        assertThat(entries()).isEqualTo(newestChain().archives());
        assertRestorableWithoutGaps();
    }

    @Test
    void shouldNeverMergeAwayABackupThatAnOperatorCreated() throws IOException {
        writeAndStep(2);
        cluster.write();
        BackupChain manual;
        try (RepositoryLock lock = repository().lockShared("backup create", failures::add)) {
            manual = new ChainWriter(
                            repository(), lock, Optional.empty(), cluster, clock(), step -> BackupProgressListener.NONE)
                    .extend(newestChain(), Optional.empty());
        }
        writeAndStep(UPLOADS_PER_MERGE);
        jobs.remove().run();

        pruneAfterGracePeriod();

        assertThat(entries()).containsAll(manual.archives()).hasSizeLessThan(UPLOADS_PER_MERGE);
    }

    @Test
    void shouldKeepEveryMomentRestorableWhenKilledAtAnyPointOfAMerge() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE);
        String firstSmall = entries().get(1).id();
        for (int changes = 0; entries().stream().anyMatch(entry -> entry.id().equals(firstSmall)); changes++) {
            assertThat(changes).as("the small archives are eventually deleted").isLessThan(200);
            CrashingStorage storage = new CrashingStorage(DirectoryStorage.of(directory), changes);
            long reached = newestChain().end().last().index();
            now = now.plusSeconds(60);
            restart(storage);
            try {
                follower.step();
                jobs.forEach(Runnable::run);
                writeAndStep(1);
            } catch (IOException | CtlException killed) {
                assertThat(storage.isDead()).isTrue();
            }

            assertThat(new CatalogConsistencyCheck(repository()).run())
                    .noneMatch(issue -> issue.kind().isProblem());
            assertThat(ranges()).hasSize(1).allMatch(range -> range.toIndex() >= reached);
        }
        restart(DirectoryStorage.of(directory));
        writeAndStep(1);
        assertRestorableWithoutGaps();
    }

    @Test
    void shouldLeaveNoGapBetweenChainsEvenIfKilledAfterTheFullBackup() throws IOException {
        now = now.plus(Duration.ofDays(1));
        writeAndStep(1);
        cluster.write();
        jobs.remove().run();
        assertThat(ranges()).hasSize(2);

        restart(DirectoryStorage.of(directory));
        writeAndStep(1);

        assertRestorableWithoutGaps();
        assertThat(jobs).as("another full backup").isEmpty();
    }

    @Test
    void shouldPruneOnlyTheStartOfTheWindow() throws IOException {
        retention = keepDaily(3);
        restart(DirectoryStorage.of(directory));
        for (int quarterDay = 0; quarterDay < 24; quarterDay++) {
            now = now.plus(Duration.ofHours(6));
            for (int round = 0; round < 2; round++) {
                writeAndStep(1);
                cluster.write();
                Optional.ofNullable(jobs.poll()).ifPresent(Runnable::run);
            }
            writeAndStep(1);
            assertThat(ranges()).hasSize(1);
        }

        assertThat(Duration.between(entries().get(0).backupId().startedAt(), now))
                .isBetween(Duration.ofDays(2), Duration.ofDays(4));
    }

    /** Extra full backups start after 20 log entries here. Retention must not count them as regular ones. */
    @Test
    void shouldBoundTheReplayWithoutShorteningWhatIsKeptOrCopied() throws IOException {
        extraFullBackups = Optional.of(new ExtraFullBackupPolicy(20));
        retention = Optional.of(new BackupRetentionPolicy(1, 0, 0, 0, 0));
        restart(DirectoryStorage.of(directory));

        followWithMerges(50);
        pruneAfterGracePeriod();

        assertThat(BackupChainResolver.of(entries()).longestVerified())
                .hasSizeGreaterThan(2)
                .allMatch(chain -> chain.logEntries() < 50);
        assertRestorableWithoutGaps();
        Repository copy =
                Repository.init(DirectoryStorage.of(home.resolve("copy")), Optional.empty(), Optional.empty(), now);
        CtlRun.with(home).run("backup", "copy", "--repo", directory.toString(), "--to", copy.location());
        assertThat(CtlRun.with(home)
                        .run("backup", "prune", "--keep-weekly", "1", "--yes", "--repo", copy.location())
                        .code())
                .isEqualTo(ExitCode.OK);
        directory = copy.directory().orElseThrow();
        assertRestorableWithoutGaps();
    }

    @Test
    void shouldNotPostponeTheDailyFullBackupAfterAnExtraOne() throws IOException {
        extraFullBackups = Optional.of(new ExtraFullBackupPolicy(20));
        restart(DirectoryStorage.of(directory));
        now = now.plus(Duration.ofHours(23));
        followWithMerges(25);
        assertThat(newestChain().first().extraAfter())
                .isEqualTo(entries().get(0).id());

        now = now.plus(Duration.ofHours(1));
        followWithMerges(3);

        assertThat(newestChain().first().extraAfter()).isNull();
    }

    /** A chain of 30 uploads corresponds to 1,300 writes per second. The manual states this ratio of requests. */
    @Test
    @Tag("release-processes")
    void shouldSendFewMoreS3RequestsAndLeaveNoMergedArchivesWithExtraFullBackups() throws IOException {
        List<Integer> requests = new ArrayList<>();
        for (long slowEntries : List.of(Long.MAX_VALUE, 60L)) {
            extraFullBackups = Optional.of(new ExtraFullBackupPolicy(slowEntries));
            try (FakeS3 s3 = new FakeS3()) {
                Repository repository = followInto(s3, Optional.empty());
                followWithMerges(5 * UPLOADS_PER_MERGE);
                requests.add(s3.takeRequests().size());
                assertThat(repository.availableEntries()).hasSizeLessThan(80);
            }
        }
        System.out.println("S3 requests without and with extra full backups: " + requests);
        assertThat((double) requests.get(1) / requests.get(0)).isStrictlyBetween(1.0, 1.3);
    }

    @Test
    void shouldContinueTheLongerChainIfTheLogAfterAMergeIsGone() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE);
        long mergedUpTo = cluster.applied;
        writeAndStep(2);
        long uploadedUpTo = cluster.applied;
        cluster.applied = mergedUpTo;
        jobs.remove().run();
        cluster.applied = uploadedUpTo;
        cluster.firstRetained = uploadedUpTo;

        writeAndStep(1);

        assertRestorableWithoutGaps();
    }

    @Test
    void shouldKeepAnEarlierChainOfTheSameDay() throws IOException {
        retention = keepDaily(7);
        writeAndStep(2);
        cluster.firstRetained = cluster.applied + 1;
        writeAndStep(1);

        pruneAfterGracePeriod();

        assertThat(ranges()).hasSize(2);
    }

    @Test
    void shouldCopyAChainThatIsMergedDuringTheCopy() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE);
        try (FakeS3 s3 = new FakeS3()) {
            Repository copy = Repository.init(s3.storage(home), Optional.empty(), Optional.empty(), now);
            s3.duringFirstUpload(() -> {
                jobs.remove().run();
                assertThatCode(this::pruneAfterGracePeriod).doesNotThrowAnyException();
            });
            CtlRun.Setup ctl = CtlRun.with(home);
            s3.environment().forEach(ctl::environment);

            CtlRun run = ctl.run("backup", "copy", "--repo", directory.toString(), "--to", copy.location());

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
            assertThat(copy.verifiedEntries())
                    .extracting(CatalogEntry::mergeLevel)
                    .containsExactly(null, 1, 0, 0);
        }
    }

    /** Bounds the S3 requests per upload, on which the cost estimate in runbooks/continuous.md depends. */
    @Test
    @Tag("release-processes")
    void shouldSendABoundedNumberOfS3RequestsPerUpload() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            followInto(s3, Optional.empty());
            followWithMerges(3 * UPLOADS_PER_MERGE);
            s3.takeRequests();

            followWithMerges(2 * UPLOADS_PER_MERGE);

            List<String> requests = s3.takeRequests();
            assertThat(requests)
                    .filteredOn(request -> request.matches("(PUT|POST|LIST) .*"))
                    .hasSizeLessThan(13 * 2 * UPLOADS_PER_MERGE);
            assertThat(requests).hasSizeLessThan(50 * 2 * UPLOADS_PER_MERGE);
        }
    }

    @Test
    void shouldLockEachArchiveWithoutMergingOrListingWhenTheRepositoryUsesObjectLock() throws IOException {
        try (FakeS3 s3 = new FakeS3()) {
            Repository repository = followInto(s3, Optional.of(Duration.ofDays(30)));
            writeAndStep(UPLOADS_PER_MERGE + 1);
            s3.takeRequests();

            writeAndStep(1);

            List<String> requests = s3.takeRequests();
            assertThat(requests)
                    .contains("LIST raftkv/locks/")
                    .doesNotContain("LIST raftkv/", "LIST raftkv/catalogue/");
            assertThat(jobs).isEmpty();
            assertThat(repository.lockedUntil(repository.availableEntries())).hasSize(UPLOADS_PER_MERGE + 3);
        }
    }

    @Test
    void shouldStartANewChainOnlyIfTheLogIsReallyGoneAndNameTheGap() throws IOException {
        cluster.refusesTemporarily = true;
        assertThatThrownBy(() -> writeAndStep(1)).isInstanceOf(ContinuationRefusedException.class);
        assertThat(entries()).hasSize(1);

        cluster.refusesTemporarily = false;
        cluster.firstRetained = cluster.applied;
        writeAndStep(2);

        assertThat(ranges())
                .extracting(RecoveryRange::gapBefore)
                .containsExactly(null, "the nodes had deleted the log before it was backed up");
    }

    @Test
    void shouldReportEachGapAndKeepTheFirstFiveFullBackupsWhileTheChainKeepsBreaking() throws IOException {
        retention = keepDaily(7);
        restart(DirectoryStorage.of(directory));
        writeAndStep(2);
        List<String> created = new ArrayList<>();

        for (int step = 0; step < 7; step++) {
            cluster.write();
            cluster.firstRetained = cluster.applied;
            writeAndStep(1);
            created.add(newestChain().first().id());
        }

        assertThat(gaps).hasSize(7);
        assertThat(entries())
                .extracting(CatalogEntry::id)
                .containsAll(created.subList(0, 5))
                .doesNotContain(created.get(5));
    }

    @Test
    void shouldWriteMetricsAfterAFullBackup() throws IOException {
        MetricsDirOption metrics = new MetricsDirOption();
        metrics.directory = Files.createDirectory(home.resolve("metrics"));
        Output output = new Output(
                new Console(InputStream.nullInputStream(), System.out, System.err, false, false, false),
                OutputFormat.TABLE,
                Verbosity.QUIET,
                false);
        RepositoryIdentity owner = new RepositoryIdentity("main", new RepositoryAddress(directory.toString()), true);

        new FollowReporter(
                        output,
                        () -> DirectoryStorage.of(directory),
                        metrics,
                        "prod",
                        owner,
                        failures::add,
                        new FollowRecovery(() -> {}, failure -> Optional.empty()))
                .stored(newestChain());

        assertThat(metrics.directory).isDirectoryContaining("glob:**.prom");
    }

    @Test
    void shouldNotPostponeAFullBackupForAMergeThatFails() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE);
        cluster.refusesTemporarily = true;
        jobs.remove().run();
        cluster.refusesTemporarily = false;
        now = now.plus(Duration.ofDays(1));

        writeAndStep(2);
        jobs.remove().run();

        assertThat(entries()).filteredOn(entry -> entry.parent() == null).hasSize(2);
    }

    @Test
    void shouldStayOnAChainThatWasStartedDuringAMerge() throws IOException {
        writeAndStep(UPLOADS_PER_MERGE);
        cluster.firstRetained = cluster.applied + 1;
        writeAndStep(1);
        String full = newestChain().first().id();
        cluster.firstRetained = 0; // the merge's stream had pinned the log
        jobs.remove().run();

        writeAndStep(1);

        assertThat(newestChain().first().id()).isEqualTo(full);
    }

    @Test
    void shouldWriteNothingToAnUnmountedRepositoryAndContinueWhenItReturns() throws IOException {
        Path away = Files.move(directory, home.resolve("away"));
        assertThatThrownBy(() -> writeAndStep(1)).hasMessageContaining("not mounted");
        assertThat(directory).doesNotExist();

        Files.move(away, directory);
        writeAndStep(1);

        assertRestorableWithoutGaps();
    }

    @Test
    void shouldCreateAFullBackupWhenTheRepositoryOfAnIdleClusterIsInitializedAgain() throws IOException {
        UUID former = repository().marker().id();
        new LocalDisk().deleteTree(directory);
        Repository.init(DirectoryStorage.of(directory), Optional.empty(), Optional.empty(), now);

        assertThatThrownBy(follower::step).hasMessageContaining("was deleted");
        follower.step();

        assertThat(entries()).hasSize(1);
        assertThat(cluster.position.repository())
                .isEqualTo(repository().marker().id());
        assertThat(cluster.released).containsExactly(former);
    }

    @Test
    void shouldRetryAnUploadWithinOneInterval() throws IOException {
        cluster.refusesTemporarily = true;
        List<Long> delays = new ArrayList<>();
        for (int attempt = 0; attempt < 8; attempt++) {
            assertThatThrownBy(() -> writeAndStep(1)).isInstanceOf(ContinuationRefusedException.class);
            delays.add(follower.retryDelayAfterFailure().toMillis());
        }
        assertThat(delays).containsExactly(250L, 500L, 1000L, 2000L, 4000L, 8000L, 10_000L, 10_000L);
    }

    @Test
    void shouldStartANewChainIfTheParentsLastEntryWasWrittenAgainInTheSameTerm() throws IOException {
        cluster.followsStampMillis = newestChain().end().lastStampMillis() + 1;

        writeAndStep(1);

        assertThat(entries()).extracting(CatalogEntry::parent).containsExactly(null, null);
        assertThat(newestChain().first().fullReason()).contains("diverged");
    }

    @Test
    void shouldReportOnlyRestorableMomentsWhenAnyOneFileIsDeletedOrDamaged() throws IOException {
        writeAndStep(3);
        Map<Path, byte[]> files = new TreeMap<>();
        for (CatalogEntry entry : entries()) {
            for (Path file : List.of(
                    directory.resolve(entry.archive()), directory.resolve("catalogue/" + entry.id() + ".json"))) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        for (Path file : files.keySet()) {
            byte[] bytes = files.get(file).clone();
            Files.delete(file);
            assertShorterWindowRestores();

            Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
            assertShorterWindowRestores();

            bytes[bytes.length / 2] ^= 0x40;
            Files.write(file, bytes);
            assertThat(CtlRun.with(home)
                            .run("repo", "check", "--read-data", "--repo", directory.toString())
                            .code())
                    .isEqualTo(ExitCode.DAMAGED);
            assertShorterWindowRestores();

            for (Path each : files.keySet()) {
                Files.write(each, files.get(each));
            }
        }
    }

    private Repository followInto(FakeS3 s3, Optional<Duration> lockFor) throws IOException {
        RepositoryStorage storage = s3.storage(home);
        Repository repository = Repository.init(storage, Optional.empty(), lockFor, now);
        restart(storage);
        follower.step();
        return repository;
    }

    private void followWithMerges(int steps) throws IOException {
        for (int step = 0; step < steps; step++) {
            writeAndStep(1);
            cluster.writeBookkeeping(); // the fixture gives a snapshot and a log different hashes at the same index
            Optional.ofNullable(jobs.poll()).ifPresent(Runnable::run);
        }
    }

    private void assertShorterWindowRestores() throws IOException {
        for (RecoveryRange range : ranges()) {
            assertThat(range.toIndex()).isLessThan(cluster.applied);
            assertRestores(range.toIndex());
        }
    }

    private void assertRestorableWithoutGaps() throws IOException {
        assertThat(failures).isEmpty();
        assertThat(ranges())
                .containsExactly(new RecoveryRange(
                        1,
                        1000 + FakeFollowedCluster.FIRST_INDEX,
                        1000 + cluster.applied,
                        cluster.applied,
                        null,
                        null));
        assertRestores((FakeFollowedCluster.FIRST_INDEX + cluster.applied) / 2);
        assertRestores(cluster.applied);
    }

    private void assertRestores(long index) throws IOException {
        RestoreTarget target = new RestoreTarget.AtTime(Instant.ofEpochMilli(1000 + index));
        BackupChain chain =
                BackupChainResolver.of(entries()).choose(target, "test").chain();
        RestorePoint point = new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(repository().files(chain), target, BackupProgressListener.NONE);
        assertThat(point.last().index()).isEqualTo(index);
    }

    /** Restarts the follower, because it prunes in its first step. */
    private void pruneAfterGracePeriod() throws IOException {
        now = now.plus(MergePolicy.GRACE_PERIOD);
        writeAndStep(1);
        restart(DirectoryStorage.of(directory));
        writeAndStep(1);
    }

    private void writeAndStep(int times) throws IOException {
        for (int step = 0; step < times; step++) {
            now = now.plus(INTERVAL);
            cluster.write();
            follower.step();
        }
    }

    private void restart(RepositoryStorage storage) {
        jobs.clear();
        failures.clear();
        NamedRepository location =
                new NamedRepository("main", new RepositoryAddress(directory.toString()), Optional.empty());
        follower = new BackupFollower(
                cluster,
                new FollowedRepository(
                        () -> storage, location, Optional::empty, clock(), BackupProgressListener.NONE, warning -> {}),
                new FollowSettings(
                        INTERVAL, new BackupChainLimit(Duration.ofDays(1)), extraFullBackups, retention, Set.of()),
                jobs::add,
                new FollowListener() {
                    @Override
                    public void startingChain(String reason) {}

                    @Override
                    public void leftGap(String cause) {
                        gaps.add(cause);
                    }

                    @Override
                    public void stored(BackupChain chain) {}

                    @Override
                    public void pruned() {}

                    @Override
                    public void taskFailed(String task, Exception failure) {
                        failures.add(task + ": " + failure);
                    }
                });
    }

    private static Optional<BackupRetentionPolicy> keepDaily(int days) {
        return Optional.of(new BackupRetentionPolicy(0, 0, days, 0, 0));
    }

    private Clock clock() {
        InstantSource source = () -> now;
        return source.withZone(ZoneOffset.UTC);
    }

    private Repository repository() throws IOException {
        return Repository.open(DirectoryStorage.of(directory));
    }

    private List<CatalogEntry> entries() throws IOException {
        return repository().availableEntries();
    }

    private BackupChain newestChain() throws IOException {
        return BackupChainResolver.of(entries()).newest().orElseThrow();
    }

    private List<RecoveryRange> ranges() throws IOException {
        return RecoveryWindow.of(
                        DataDirectoryFixture.CLUSTER.toString(),
                        BranchTree.read(repository())
                                .protecting(DataDirectoryFixture.CLUSTER.toString(), Optional.empty()),
                        entries())
                .ranges();
    }
}
