package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupWriter;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code backup create} over HTTP. node1 is the leader, and node3 is the most up-to-date follower. */
final class StreamedBackupTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private Path target;
    private byte[] archive;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).applied(100);
        }
        cluster.node(3).applied(101);
        Path data = home.resolve("data");
        DataDirectoryFixture.create(data, 60, 100);
        BackupSource source = DataDirectoryFixture.source(data, 60, 100);
        Path made = home.resolve("made");
        new BackupWriter(new LocalDisk(), Clock.systemUTC()).write(source, made, BackupProgressListener.NONE);
        archive = Files.readAllBytes(made);
        target = Files.createDirectory(home.resolve("target")).resolve("backup.tar.gz");
        CtlRun.with(home).run("context", "add", "test", "--endpoints", cluster.endpoints());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun create(String... more) {
        String[] arguments = Stream.concat(
                        Stream.of("backup", "create", target.toString(), "-o", "name"), Stream.of(more))
                .toArray(String[]::new);
        return CtlRun.with(home).run(arguments);
    }

    private List<Path> filesInTargetDirectory() throws Exception {
        try (Stream<Path> files = Files.list(target.getParent())) {
            return files.toList();
        }
    }

    @Test
    void shouldStreamFromMostUpToDateFollower() throws Exception {
        cluster.node(3).backup(archive, archive.length);

        CtlRun run = create();

        assertThat(run.err()).isEqualTo("Source node3 (follower, lag 0)\n");
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(target).hasBinaryContent(archive);
        assertThat(filesInTargetDirectory()).containsExactly(target);
    }

    @Test
    void shouldTryAnotherNodeWhenStreamIsTruncated() throws Exception {
        cluster.node(3).backup(archive, archive.length / 2);
        cluster.node(2).backup(archive, archive.length);

        CtlRun run = create();

        assertThat(run.err()).contains("Source node3").contains("Source node2");
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(target).hasBinaryContent(archive);
        assertThat(filesInTargetDirectory()).containsExactly(target);
    }

    @Test
    void shouldTryAnotherNodeWhenOneRefuses() throws Exception {
        cluster.node(3).failNext(ErrorCode.OVERLOADED);
        cluster.node(2).backup(archive, archive.length);

        assertThat(create().code()).isEqualTo(ExitCode.OK);
        assertThat(target).hasBinaryContent(archive);
    }

    @Test
    void shouldWaitForElectionInProgress() throws Exception {
        cluster.leader("");
        cluster.node(3).backup(archive, archive.length);

        CompletableFuture<CtlRun> run = CompletableFuture.supplyAsync(this::create);
        // Waits for the second probe, because the election could otherwise end during the first one.
        Await.that(
                "a second probe",
                Duration.ofMinutes(1),
                () -> Collections.frequency(cluster.node(3).requests(), "GET /health") > 1 || run.isDone());
        cluster.leader("node1");

        assertThat(run.get(1, TimeUnit.MINUTES).code()).isEqualTo(ExitCode.OK);
        assertThat(target).hasBinaryContent(archive);
    }

    @Test
    void shouldUseMostUpToDateNodeForStaleBackup() {
        cluster.leader("");
        cluster.node(3).backup(archive, archive.length);

        CtlRun run = create("--stale");

        assertThat(run.err()).isEqualTo("Source node3 (up to index 101, follower)\n");
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.node(3).requests()).contains("GET /admin/backup?consistency=stale");
    }

    @Test
    void shouldPassRateLimitToAgent() {
        cluster.node(3).backup(archive, archive.length);

        assertThat(create("--rate", "20MiB").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.node(3).requests()).contains("GET /admin/backup?consistency=linearizable&rate=20480");
        CtlRun wrong = create("--rate", "20");
        assertThat(wrong.code()).isEqualTo(ExitCode.USAGE);
        assertThat(wrong.err()).contains("--rate: '20' is not a size; use a value such as 500KiB or 20MiB");
    }

    @Test
    void shouldLeaveNoFilesWhenEveryStreamIsTruncated() throws Exception {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).backup(archive, archive.length - 1);
        }

        CtlRun run = create();

        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(run.err()).contains("was cut off");
        assertThat(filesInTargetDirectory()).isEmpty();
    }

    @Test
    void shouldReportTruncatedArchiveInCompleteResponseAsCutOff() throws Exception {
        byte[] shorter = Arrays.copyOf(archive, archive.length - 1);
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).backup(shorter, shorter.length);
        }

        CtlRun run = create();

        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(run.err()).contains("was cut off").doesNotContain("use another backup");
        assertThat(filesInTargetDirectory()).isEmpty();
    }

    @Test
    void shouldFallBackToFullBackupWhenIncrementalIsRejected() throws Exception {
        String repository = home.resolve("repository").toString();
        CtlRun.with(home).run("repo", "init", repository);
        cluster.node(3).backup(archive, archive.length);
        CtlRun first = CtlRun.with(home).run("backup", "create", "--incremental", "--repo", repository, "-o", "name");
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).failNext(ErrorCode.CONFLICT);
        }

        CtlRun second = CtlRun.with(home).run("backup", "create", "--incremental", "--repo", repository);

        assertThat(second.code()).as(second.err()).isEqualTo(ExitCode.OK);
        assertThat(second.err()).contains("Creating a full backup: made to fail with CONFLICT");
        assertThat(cluster.node(3).requests())
                .contains("GET /admin/backup?consistency=linearizable&parent="
                        + first.outLines().get(0) + "&cluster_id=7f3a0000-0000-4000-8000-000000000001"
                        + "&epoch=1&after_index=100&after_term=42");
    }

    /** The scheduled command must work without the installing user's context file, home and environment. */
    @Test
    void shouldRunScheduledCommandLineSuccessfully() throws Exception {
        cluster.node(3).backup(archive, archive.length);
        CtlRun.with(home).run("context", "remove", "test");
        CtlRun.with(home).run("repo", "init", home.resolve("repo").toString(), "--name", "main");
        CtlRun install = CtlRun.with(home)
                .endpoints(cluster.endpoints())
                .run(
                        "backup",
                        "schedule",
                        "install",
                        "--dir",
                        home.resolve("units").toString());
        assertThat(install.code()).as(install.err()).isEqualTo(ExitCode.OK);
        String unit = Files.readString(home.resolve("units/raftkv-backup-main.service"));
        String line = unit.lines()
                .filter(each -> each.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow();
        List<String> words = List.of(line.split(" "));

        CtlRun run = CtlRun.with(home.resolve("elsewhere"))
                .run(words.subList(1, words.size()).toArray(String[]::new));

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).isEmpty();
    }
}
