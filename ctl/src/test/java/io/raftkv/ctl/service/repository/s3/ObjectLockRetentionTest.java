package io.raftkv.ctl.service.repository.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that S3 Object Lock protects backups even from an attacker who has all permissions on the bucket. */
final class ObjectLockRetentionTest {
    private static final String REPO = "s3://backups/raftkv";

    @TempDir
    private Path home;

    private FakeS3 store;
    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        store = new FakeS3();
        cluster = FakeCluster.of(1);
        writeLogUpTo(100);
    }

    @AfterEach
    void stop() {
        cluster.close();
        store.close();
    }

    private void writeLogUpTo(long lastIndex) throws IOException {
        DataDirectoryFixture.create(home.resolve("data"), DataDirectoryFixture.CLUSTER, 60, lastIndex);
        cluster.node(1).backupOf(home.resolve("data"), 60);
        cluster.node(1).applied(lastIndex);
    }

    private CtlRun run(String... command) {
        CtlRun.Setup setup = CtlRun.with(home).environment("RAFTKV_AGENT", "/none");
        store.environment().forEach(setup::environment);
        return setup.run(command);
    }

    private CtlRun succeed(String... command) {
        CtlRun run = run(command);
        assertThat(run.code()).as("%s: %s", List.of(command), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private String backUp(String... more) {
        List<String> command = new java.util.ArrayList<>(
                List.of("backup", "create", "--repo", REPO, "--endpoints", cluster.endpoints(), "-o", "name"));
        command.addAll(List.of(more));
        return succeed(command.toArray(String[]::new)).outLines().get(0);
    }

    @Test
    void shouldRestoreBackupsDeletedByBucketAdministrator() throws Exception {
        assertThat(succeed("repo", "init", REPO, "--lock-for", "30d").out()).contains("locked for 30d");
        backUp();
        writeLogUpTo(130);
        String last = backUp("--incremental");
        assertThat(succeed("repo", "check", "--repo", REPO).out())
                .contains("locked for 30d; " + last + " until 20")
                .contains("no problems");
        Instant before = Instant.now();
        Await.that(
                "the clock advances", Duration.ofSeconds(5), () -> Instant.now().isAfter(before));

        store.deleteEverythingPossible();

        CtlRun gone = run("backup", "list", "--repo", REPO);
        assertThat(gone.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(gone.err()).contains("?as_of=TIME");
        cluster.close();
        String past = REPO + "?as_of=" + before;
        AtomicInteger archiveDownloads = new AtomicInteger();
        store.intercept(request -> {
            archiveDownloads.addAndGet(
                    request.key().contains(".tar.gz") && request.method().equals("GET") ? 1 : 0);
            return null;
        });
        Path restored = home.resolve("restored");
        assertThat(succeed("restore", "plan", last, "--repo", past, "--data-dir", restored.toString())
                        .out())
                .contains("the state at index 130");
        assertThat(archiveDownloads).as("for the plan").hasValue(0);
        assertThat(succeed("restore", "run", last, "--repo", past, "--data-dir", restored.toString(), "--yes")
                        .out())
                .contains("restored to index 130");
        assertThat(archiveDownloads).as("for the restore").hasValue(2);
    }

    @Test
    void shouldPruneBackupsAfterLockExpires() throws Exception {
        succeed("repo", "init", REPO, "--lock-for", "30d");
        String old = backUp();
        String newest = backUp();

        CtlRun early = succeed("backup", "prune", "--repo", REPO, "--keep-last", "1", "--yes");
        assertThat(early.out()).containsPattern(old + " +keep +locked until 20");

        store.expireLocks();
        succeed("backup", "prune", "--repo", REPO, "--keep-last", "1", "--yes");
        assertThat(succeed("backup", "list", "--repo", REPO, "-o", "name").outLines())
                .containsExactly(newest);
    }

    @Test
    void shouldDetectAndLockBackupsAfterLockingFailed() throws Exception {
        succeed("repo", "init", REPO, "--lock-for", "30d");
        store.intercept(request -> request.query().containsKey("retention")
                ? FakeS3.Response.error(403, "AccessDenied", "Access Denied")
                : null);

        CtlRun refused = run("backup", "create", "--repo", REPO, "--endpoints", cluster.endpoints());

        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(refused.err()).contains("could not be locked", "s3:PutObjectRetention", "repo check --rebuild");
        store.intercept(request -> null);
        CtlRun check = run("repo", "check", "--repo", REPO);
        assertThat(check.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(check.out()).contains("should still be locked", "1 problem");
        succeed("repo", "check", "--rebuild", "--repo", REPO, "--yes");
        assertThat(succeed("repo", "check", "--repo", REPO).out()).contains("no problems");
    }

    @Test
    void shouldRejectLockingWithoutObjectLockOrForAnExcessivePeriod() {
        store.intercept(request -> request.query().containsKey("retention")
                ? FakeS3.Response.error(400, "InvalidRequest", "Bucket is missing Object Lock Configuration")
                : null);

        CtlRun bucket = run("repo", "init", REPO, "--lock-for", "30d");

        assertThat(bucket.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(bucket.err())
                .contains("bucket backups does not have Object Lock enabled", "--object-lock-enabled-for-bucket");
        assertThat(store.objects()).isEmpty();
        Path disk = home.resolve("repo");
        assertThat(run("repo", "init", disk.toString(), "--lock-for", "30d").err())
                .contains("locking requires an S3 bucket");
        assertThat(disk).doesNotExist();
        assertThat(run("repo", "init", REPO, "--lock-for", "30000d").err())
                .contains("a lock cannot be shortened later");
    }

    /**
     * The marker is the repository's settings file. The first backup restores the marker's previous version and warns,
     * so the second backup has nothing to report.
     */
    @Test
    void shouldKeepLockingWhenSettingIsRemovedFromMarker() throws Exception {
        succeed("repo", "init", REPO, "--lock-for", "30d");
        String key = "raftkv/raftkv-repository.json";
        String marker = new String(store.objects().get(key), StandardCharsets.UTF_8);
        store.addVersion(
                key, marker.replaceFirst(",\"lock_for_millis\":\\d+", "").getBytes(StandardCharsets.UTF_8));
        String[] create = {"backup", "create", "--repo", REPO, "--endpoints", cluster.endpoints(), "--quiet"};

        assertThat(succeed(create).err()).contains("to shorten the backup lock period");
        assertThat(succeed(create).err()).isEmpty();

        assertThat(succeed("repo", "check", "--repo", REPO).out()).contains("locked for 30d", "no problems");
    }
}
