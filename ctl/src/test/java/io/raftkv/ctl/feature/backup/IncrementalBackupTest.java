package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests chains of incremental backups and point-in-time restores. The fake node has a snapshot at index 60, and log
 * entry N has the timestamp 1000 + N milliseconds.
 */
final class IncrementalBackupTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private Path data;
    private Path repository;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        data = home.resolve("node1-data");
        repository = home.resolve("repository");
        cluster.node(1).backupOf(data, 60);
        appendLogUpTo(100);
        run(
                "context",
                "add",
                "test",
                "--endpoints",
                cluster.endpoints(),
                "--node",
                "id=node1,http=" + cluster.node(1).url() + ",data_dir=" + data);
        run("repo", "init", repository.toString(), "--name", "main");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void appendLogUpTo(long lastIndex) throws IOException {
        DataDirectoryFixture.create(data, 60, lastIndex);
        cluster.node(1).applied(lastIndex);
    }

    private CtlRun run(String... arguments) {
        // The data is fake, so no agent binary could rebuild a state from it.
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    private CtlRun succeed(String... arguments) {
        CtlRun run = run(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private String backUp() {
        return succeed("backup", "create", "--incremental", "-o", "name")
                .outLines()
                .get(0);
    }

    /** Creates a full backup up to index 100 and incremental backups up to 130 and 160, and returns their IDs. */
    private List<String> createChain() throws IOException {
        List<String> ids = new ArrayList<>(List.of(backUp()));
        for (long last = 130; last <= 160; last += 30) {
            appendLogUpTo(last);
            ids.add(backUp());
        }
        return ids;
    }

    private CtlRun restore(String dataDirectory, String... options) {
        List<String> arguments = new ArrayList<>(List.of("restore", "run"));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--data-dir", home.resolve(dataDirectory).toString(), "--yes"));
        return run(arguments.toArray(String[]::new));
    }

    private Path archive(String id) {
        return repository.resolve(id + ".tar.gz");
    }

    private void damage(String id) throws IOException {
        byte[] bytes = Files.readAllBytes(archive(id));
        bytes[bytes.length / 2] ^= 0x40;
        Files.write(archive(id), bytes);
        assertThat(run("backup", "verify", id).code()).isEqualTo(ExitCode.DAMAGED);
    }

    @Test
    void shouldBackUpOnlyWalSinceNewestBackup() throws Exception {
        CtlRun first = succeed("backup", "create", "--incremental");
        appendLogUpTo(130);
        CtlRun second = succeed("backup", "create", "--incremental");

        assertThat(first.err()).contains("Creating a full backup: there is no backup of this cluster yet");
        assertThat(second.err()).doesNotContain("full");
        assertThat(second.out()).contains("based on b-").contains("index 130");
        assertThat(run("backup", "list").out()).contains(" incr 1 ", " full ");
        assertThat(run("backup", "show").out())
                .contains("2 archives")
                .contains("from index 60, 1970-01-01T00:00:01.060Z")
                .contains("to   index 130, 1970-01-01T00:00:01.130Z");
        succeed("backup", "verify", "latest", "--chain");
        CtlRun withoutAgent = CtlRun.with(home)
                .environment("RAFTKV_AGENT", "/none")
                .run("backup", "verify", "latest", "--chain", "--read-data");
        assertThat(withoutAgent.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(withoutAgent.out()).contains("unpacked and compared");
        assertThat(withoutAgent.err()).contains("was not replayed");
    }

    @Test
    void shouldRestoreToAnyPointInChain() throws Exception {
        List<String> ids = createChain();

        assertThat(restore("index", "--to-index", "115").out()).startsWith("restored to index 115, ");
        assertThat(restore("time", "--to-time", "1970-01-01T00:00:01.140Z").out())
                .startsWith("restored to index 140, ");
        assertThat(restore("id", ids.get(1)).out()).startsWith("restored to index 130, ");
        assertThat(restore("further", ids.get(1), "--latest").out()).startsWith("restored to index 160, ");
        assertThat(restore("latest", "latest").out()).startsWith("restored to index 160, ");
        assertThat(restore(
                                "files",
                                archive(ids.get(0)).toString(),
                                archive(ids.get(1)).toString(),
                                "--to-index",
                                "129")
                        .out())
                .startsWith("restored to index 129, ");
        assertThat(succeed("restore", "plan", "--to-time", "1970-01-01T00:00:01.100Z", "--data-dir", home + "/plan")
                        .out())
                .contains("the requested time is 1970-01-01T00:00:01.100Z", "KEPT: the state at index 100, ")
                .contains("LOST: 60 entries in the log; the cluster is at index 160 now, ");
        assertThat(succeed("restore", "plan", "latest", "--new-cluster-id", "--data-dir", home + "/plan")
                        .out())
                .as("a restore as a new cluster loses no data")
                .doesNotContain("LOST");
    }

    /** For a cluster without backups, "latest" selects a backup of the repository's only other cluster. */
    @Test
    void shouldRequireClusterIdToReplaceAnotherClustersData() throws Exception {
        backUp();
        UUID id = UUID.randomUUID();
        Path otherData = home.resolve("there");
        DataDirectoryFixture.create(otherData, id, 60, 70);
        try (FakeCluster other = FakeCluster.withId(id)) {
            CtlRun plan = succeed(
                    "restore", "plan", "latest", "--endpoints", other.endpoints(), "--data-dir", otherData.toString());
            CtlRun refused = restore("there", "latest", "--endpoints", other.endpoints());
            CtlRun mistaken = restore("there", "latest", "--endpoints", other.endpoints(), "--confirm", "test");

            assertThat(plan.out())
                    .contains("LOST: all current data. It belongs to ANOTHER CLUSTER, " + id, "--confirm " + id)
                    .contains("the existing log ends with entry 70, 1970-01-01T00:00:01.070Z")
                    .contains("is still running elsewhere, add --new-cluster-id");
            assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains("the backup is from another cluster", "--confirm " + id);
            assertThat(mistaken.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(otherData.resolve("raft/identity")).hasContent("of the node");
            assertThat(restore("there", "latest", "--endpoints", other.endpoints(), "--confirm", id.toString())
                            .code())
                    .isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void shouldSuggestNearestRestorePointsForUncoveredTarget() throws Exception {
        String last = createChain().get(2);

        CtlRun later = restore("no", "--to-index", "161");
        CtlRun earlier = restore("no", "--to-time", "1970-01-01T00:00:01Z");

        assertThat(later.code()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(later.err())
                .contains("nearest earlier point: index 160, 1970-01-01T00:00:01.160Z (" + last
                        + "); nearest later point: none")
                .contains("raftkvctl backup create --incremental --repo ");
        assertThat(earlier.code()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(earlier.err())
                .contains("earlier point: none; nearest later point: index 60, 1970-01-01T00:00:01.060Z");
        assertThat(restore("no", "b-20200101T000000Z").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(restore("no").code()).isEqualTo(ExitCode.USAGE);
        assertThat(restore("no", "latest", "--to-time", "soon").code()).isEqualTo(ExitCode.USAGE);
        assertThat(restore("no", "latest", "--latest", "--to-index", "1").code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(home.resolve("no")).doesNotExist();
    }

    @Test
    void shouldFallBackToFullBackupWhenChainCannotBeExtended() throws Exception {
        List<String> ids = createChain();
        damage(ids.get(1));

        CtlRun damaged = succeed("backup", "create", "--incremental");
        CtlRun dryRun = succeed("backup", "create", "--incremental", "--full-every", "1m", "--dry-run");
        cluster.node(1).epoch(2);
        CtlRun inNewEpoch = succeed("backup", "create", "--incremental");

        assertThat(damaged.err()).contains("Creating a full backup: " + ids.get(1) + " is corrupt: ");
        assertThat(dryRun.code()).isEqualTo(ExitCode.OK);
        assertThat(inNewEpoch.err())
                .contains("Creating a full backup: the cluster has started a new epoch since its last backup");
        assertThat(run("backup", "create", home + "/x.tar.gz", "--incremental").code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("backup", "create", "--full-every", "1d").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldFallBackToFullBackupWhenWalWasCompacted() throws Exception {
        backUp();
        DataDirectoryFixture.create(data, 130, 130);
        cluster.node(1).backupOf(data, 130);
        cluster.node(1).applied(130);
        try (Stream<Path> files = Files.list(data)) {
            for (Path segment :
                    files.filter(file -> file.toString().endsWith(".wal")).toList()) {
                Files.delete(segment);
            }
        }

        CtlRun run = succeed("backup", "create", "--incremental");

        assertThat(run.err()).contains("Creating a full backup: ");
        assertThat(run("backup", "show").out()).contains("none: this is a full backup");
    }

    @Test
    void shouldNotRestorePastDamagedArchiveInChain() throws Exception {
        List<String> ids = createChain();
        damage(ids.get(1));

        assertThat(restore("no", ids.get(2)).code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(restore("no", "--to-index", "140").code()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(home.resolve("no")).doesNotExist();
        CtlRun latest = restore("latest", "latest");
        assertThat(latest.out()).startsWith("restored to index 100, ");
        assertThat(run("backup", "list").out()).contains("incr BROKEN");
    }

    /** Both {@code backup create} and {@code repo init} refuse such a repository, so they must name a third command. */
    @Test
    void shouldRecreateMissingRepositoryMarker() throws Exception {
        String before = backUp();
        Files.delete(repository.resolve("raftkv-repository.json"));
        String remedy = "raftkvctl repo check --rebuild --repo " + repository;

        assertThat(run("backup", "create").err()).contains("has backups, but its repository marker file", remedy);
        assertThat(run("repo", "init", repository.toString()).err()).contains(remedy);

        assertThat(succeed("repo", "check", "--rebuild").err()).contains("has been recreated: not encrypted");
        assertThat(succeed("repo", "check").out()).contains("1 backup, no problems");
        appendLogUpTo(130);
        succeed("backup", "create", "--incremental");
        assertThat(run("backup", "list", "-o", "name").outLines()).hasSize(2).contains(before);
    }

    /** A lifecycle rule or an operator has deleted the archive, but its catalog entry still says "verified". */
    @Test
    void shouldReportChainAsBrokenWhenFullBackupIsMissing() throws Exception {
        List<String> ids = createChain();
        assertThat(run("backup", "status").code()).isEqualTo(ExitCode.OK);
        Files.delete(repository.resolve(ids.get(0) + ".tar.gz"));

        CtlRun status = run("backup", "status", "--max-age", "26h");
        CtlRun list = run("backup", "list");

        assertThat(status.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(status.out())
                .contains("last verified   never  TOO OLD")
                .contains("unrestorable    " + ids.get(2) + ": " + ids.get(0) + ", the parent of " + ids.get(1)
                        + ", is missing");
        assertThat(run("backup", "status").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(list.out()).contains("full BROKEN").contains("incr BROKEN").doesNotContain(" ago");
        assertThat(list.err()).contains(ids.get(0) + " cannot be restored: its archive is missing");
    }

    @Test
    void shouldNotCallALaterBackupUnrestorableBecauseItHasNoNewerData() throws Exception {
        createChain();
        cluster.node(1).applied(130);
        succeed("backup", "create");

        assertThat(succeed("restore", "plan", "latest", "--data-dir", home + "/plan")
                        .out())
                .contains("index 160")
                .doesNotContain("is not used");
    }

    @Test
    void shouldSkipBackupWhoseDrillFailed() throws Exception {
        String good = backUp();
        appendLogUpTo(130);
        String doubtful = succeed("backup", "create", "-o", "name").outLines().get(0);
        Repository opened = Repository.open(new DirectoryStorage(new LocalDisk(), repository));
        try (RepositoryLock lock = opened.lockShared("backup drill", ignored -> {})) {
            opened.record(lock, doubtful, BackupCheckResult.bad(1, VerificationLevel.RESTORED, "it has another hash"));
        }

        assertThat(succeed("restore", "plan", "latest", "--data-dir", home + "/plan")
                        .out())
                .contains(good, doubtful + " is newer, but is not used: the test restore of " + doubtful + " failed: ");
        assertThat(restore("latest", "latest").out()).startsWith("restored to index 100, ");
        assertThat(restore("named", doubtful).out()).startsWith("restored to index 130, ");
        assertThat(restore("furthest", "--latest").out()).startsWith("restored to index 130, ");
    }

    @Test
    void shouldNotPruneParentsOfRetainedBackups() throws Exception {
        List<String> ids = createChain();
        succeed("backup", "create");

        CtlRun prune = succeed("backup", "prune", "--keep-last", "2", "--yes");

        assertThat(prune.outLines().get(0)).matches("ID +DECISION +REASON");
        assertThat(run("backup", "list", "-o", "name").outLines()).hasSize(4).containsAll(ids);
        succeed("backup", "prune", "--keep-last", "1", "--yes");
        assertThat(run("backup", "list", "-o", "name").outLines()).hasSize(1).doesNotContainAnyElementsOf(ids);
    }

    @Test
    void shouldShowAGapInTheTimelineAndNoteAnUnreadableRepository() throws Exception {
        damage(createChain().get(1));
        DataDirectoryFixture.create(data, 200, 220);
        cluster.node(1).applied(220);
        cluster.node(1).backupOf(data, 200);
        backUp();

        assertThat(succeed("timeline", "--since", "1970-01-01T00:00:00Z", "--until", "1970-01-02T00:00:00Z")
                        .out())
                .contains("the recovery window of main has a gap");

        Files.move(repository, home.resolve("unmounted"));
        assertThat(succeed("timeline").out()).contains("repository main: recovery window missing");
    }

    @Test
    void shouldReportAHoleInTheNewestChainAndNotAdviseContinuingIt() throws Exception {
        List<String> ids = createChain();
        Files.delete(archive(ids.get(1)));

        assertThat(restore("restored", "--to-index", "150").err())
                .contains(ids.get(1) + ", the parent of")
                .doesNotContain("--incremental");
        assertThat(run("doctor", "--no-hosts").out()).contains("BACKUP_BROKEN", "try: raftkvctl backup create");

        succeed("backup", "create");
        assertThat(run("doctor", "--no-hosts").out()).doesNotContain("BACKUP_BROKEN");
    }
}
