package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.disk.LocalDisk;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code repo} commands, and the {@code backup} commands that use a repository. */
@Tag("slow")
final class RepositoryCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private Path repo;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        repo = home.resolve("repo");
        Path data = home.resolve("node2-data");
        DataDirectoryFixture.create(data, 60, 100);
        cluster.node(2).backupOf(data, 60);
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).applied(100);
        }
        run(
                "context",
                "add",
                "test",
                "--endpoints",
                cluster.endpoints(),
                "--node",
                "id=node2,http=" + cluster.node(2).url() + ",data_dir=" + data);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReplaceAMissingRepositoryOnlyOnRequest() throws IOException {
        String[] init = {"repo", "init", repo.toString(), "--name", "main", "--if-not-exists"};
        assertThat(run(init).code()).isEqualTo(ExitCode.OK);
        Files.move(repo, home.resolve("unmounted"));

        CtlRun repeated = run(init);

        assertThat(repeated.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(repeated.err()).contains("mount the repository's disk");
        assertThat(repo).doesNotExist();

        CtlRun confirmed = run("repo", "init", repo.toString(), "--name", "main", "--yes");

        assertThat(confirmed.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(confirmed.err()).contains("the repository main is missing", "--accept-data-loss");
        assertThat(repo).doesNotExist();
        init("--accept-data-loss");
    }

    @Test
    void shouldNotAssumeThatABranchIsAbandonedWithoutTheCluster() {
        init();
        String id = backUp();
        assertThat(run("backup", "branch", "list").err()).isEmpty();
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).stop();
        }

        CtlRun list = run("backup", "branch", "list");

        assertThat(list.out()).contains(" open ");
        assertThat(list.err()).contains("it may be running on any open branch");

        CtlRun refused = run("backup", "branch", "remove", id, "--yes");

        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("the branch may be the cluster's own", "--accept-data-loss");

        CtlRun accepted = run("backup", "branch", "remove", id, "--yes", "--accept-data-loss");

        assertThat(accepted.err()).contains("no other branch of this cluster has a verified backup");
    }

    @Test
    void shouldPrintRemediesThatAShellParsesIntoTheRepositoryPath() throws Exception {
        repo = home.resolve("my backups;x");
        String path = repo.toString();
        assertThat(remedyWords(run("backup", "list", "--repo", path))).containsExactly("repo", "init", path);
        init();
        String id = backUp();
        assertThat(remedyWords(run("backup", "show", "b-19990101T000000Z", "--repo", path)))
                .containsExactly("backup", "list", "--repo", path);
        assertThat(remedyWords(run("backup", "branch", "remove", id, "--repo", path, "--yes")))
                .endsWith("--repo", path);
        assertThat(remedyWords(run(
                        "restore",
                        "plan",
                        "latest",
                        "--to-time",
                        "2000-01-01T00:00:00Z",
                        "--repo",
                        path,
                        "--data-dir",
                        home.resolve("restored").toString())))
                .contains("--repo", path);
        Files.delete(repo.resolve("catalogue/" + id + ".json"));

        List<String> rebuild = remedyWords(run("backup", "prune", "--keep-last", "1", "--repo", path, "--yes"));

        assertThat(rebuild).containsExactly("repo", "check", "--rebuild", "--repo", path);
        assertThat(run(Stream.concat(rebuild.stream(), Stream.of("--yes")).toArray(String[]::new))
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(run("backup", "list", "-o", "name").outLines()).containsExactly(id);
    }

    /** Returns the arguments that a shell passes to the first command in the remedy. */
    private List<String> remedyWords(CtlRun failure) throws Exception {
        assertThat(failure.err()).contains("try: ");
        String remedy = failure.err().substring(failure.err().indexOf("try: "));
        String line = remedy.substring(remedy.indexOf("raftkvctl "))
                .lines()
                .findFirst()
                .orElseThrow();
        Process shell = new ProcessBuilder("sh", "-c", "raftkvctl() { printf '%s\\n' \"$@\"; exit; }; " + line)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader words = shell.inputReader(StandardCharsets.UTF_8)) {
            return words.lines().toList();
        }
    }

    @Test
    void shouldNotReportSuccessForAPlainTarWhoseLogIsUnusable() throws Exception {
        Path data = home.resolve("node2-data");
        String segment = names(data).stream()
                .filter(name -> name.endsWith(".wal"))
                .findFirst()
                .orElseThrow();
        corruptByte(data.resolve(segment), 200);
        Path tar = home.resolve("plain.tar.gz");
        assertThat(new ProcessBuilder("tar", "-czf", tar.toString(), "-C", data.toString(), ".")
                        .start()
                        .waitFor())
                .isZero();

        CtlRun verify = run("backup", "verify", tar.toString());

        assertThat(verify.out()).contains("the log is not used");
        assertThat(verify.code()).isEqualTo(ExitCode.PARTIAL);
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    private String backUp() {
        CtlRun create = run("backup", "create", "--repo", "main", "-o", "name");
        assertThat(create.err()).isEqualTo("Source node2 (follower, lag 0)\n");
        return create.outLines().get(0);
    }

    private void init(String... more) {
        String[] arguments = Stream.concat(
                        Stream.of("repo", "init", repo.toString(), "--name", "main"), Stream.of(more))
                .toArray(String[]::new);
        assertThat(run(arguments).code()).isEqualTo(ExitCode.OK);
    }

    private static void corruptByte(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int value = bytes.read();
            bytes.seek(offset);
            bytes.write(value ^ 0x40);
        }
    }

    private List<String> names(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"store:/srv/raftkv", "backup@store:/srv/raftkv", "sftp:backup@store:/srv/raftkv"})
    void shouldRejectScpStyleAddress(String given) {
        CtlRun run = CtlRun.with(home).run("repo", "init", given);

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("sftp://").contains("store/srv/raftkv");
        assertThat(Path.of(given)).doesNotExist();
    }

    @Test
    void shouldBackUpIntoTheOnlyNamedRepository() throws Exception {
        init();

        String id = backUp();

        assertThat(names(repo))
                .containsExactly(
                        id + ".tar.gz",
                        "catalogue",
                        "incoming",
                        "last-run.json",
                        "locks",
                        "metadata",
                        "raftkv-repository.json",
                        "spare-room");
        assertThat(names(repo.resolve("incoming"))).isEmpty();
        assertThat(names(repo.resolve("locks"))).isEmpty();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(repo.resolve(id + ".tar.gz"))))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(repo.resolve("catalogue"))))
                .isEqualTo("rwx------");
        assertThat(run("backup", "list", "-o", "name").outLines()).containsExactly(id);
        assertThat(run("backup", "show").out()).contains("keys at index 100").contains("unpacked and compared");
        assertThat(run("repo", "check").out()).isEqualTo("1 backup, no problems\n");
    }

    @Test
    void shouldRecordVerificationResult() throws Exception {
        init();
        String id = backUp();

        assertThat(run("backup", "verify", id).out()).contains("checksum matches the catalog");
        assertThat(run("backup", "verify", "latest", "--read-data").out()).contains("unpacked and compared");
        corruptByte(repo.resolve(id + ".tar.gz"), 700);
        assertThat(run("backup", "verify").code()).isEqualTo(ExitCode.DAMAGED);

        JsonNode shown =
                Json.mapper().readTree(run("backup", "show", "-o", "json").outBytes());
        assertThat(shown.path("verification").path("good").asBoolean(true)).isFalse();
        assertThat(run("backup", "status", "--max-age", "1h").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run("repo", "check").code()).isEqualTo(ExitCode.DAMAGED);
    }

    @Test
    void shouldFindBackupByIdPrefixAndFileName() {
        init();
        String id = backUp();
        String day = id.substring(0, "b-20261122".length());

        assertThat(run("backup", "verify", day, "-o", "name").outLines()).containsExactly(id);
        assertThat(run("backup", "verify", id + ".tar.gz", "-o", "name").outLines())
                .containsExactly(id);
        assertThat(run("backup", "show", day, "-o", "name").code()).isEqualTo(ExitCode.OK);
        String second = backUp();
        CtlRun ambiguous = run("backup", "verify", "b-2");
        assertThat(ambiguous.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ambiguous.err()).contains("2 backup IDs begin with b-2", id, second);
        assertThat(run("backup", "verify", id, "-o", "name").outLines()).containsExactly(id);
        assertThat(run("backup", "verify", "b-1999").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run("backup", "verify", "none.tar.gz").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldReportBackupAgeForMonitoring() throws Exception {
        init();
        assertThat(run("backup", "status", "--max-age", "1h").code()).isEqualTo(ExitCode.UNHEALTHY);
        String id = backUp();

        CtlRun fresh = run("backup", "status", "--max-age", "1h", "-o", "json");

        assertThat(fresh.code()).isEqualTo(ExitCode.OK);
        JsonNode status = Json.mapper().readTree(fresh.outBytes());
        assertThat(status.path("last_verified").path("id").asText()).isEqualTo(id);
        assertThat(status.path("last_run").path("exit_code").asInt(-1)).isZero();
        assertThat(run("backup", "status", "--max-age", "soon").code()).isEqualTo(ExitCode.USAGE);
    }

    /** Reporting the age as "0ms ago" would suppress the alert until that date, even if no backups are created. */
    @Test
    void shouldNotTreatFutureDatedBackupAsFresh() throws Exception {
        init();
        Path entry = repo.resolve("catalogue/" + backUp() + ".json");
        String future =
                "\"created_millis\":" + Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();
        String line = Files.readAllLines(entry).get(0).replaceFirst("\"created_millis\":\\d+", future);
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(line.getBytes(StandardCharsets.UTF_8));
        Files.writeString(entry, line + "\nsha256 " + HexFormat.of().formatHex(digest) + "\n");

        CtlRun status = run("backup", "status", "--max-age", "26h");

        assertThat(status.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(status.out()).contains(" in the future ").doesNotContain("ago  b-");
        assertThat(run("backup", "list").out()).contains(" full  future ");
    }

    @Test
    void shouldRecordFailedRunInMetrics() throws Exception {
        init();
        Path metrics = Files.createDirectory(home.resolve("metrics"));
        String[] create = {"backup", "create", "--repo", "main", "--metrics-dir", metrics.toString(), "--quiet"};
        assertThat(run(create).code()).isEqualTo(ExitCode.OK);
        List<String> good = Files.readAllLines(metrics.resolve("raftkv_backup_test_main.prom"));
        cluster.close();

        assertThat(run(create).code()).isNotEqualTo(ExitCode.OK);

        List<String> after = Files.readAllLines(metrics.resolve("raftkv_backup_test_main.prom"));
        assertThat(good).filteredOn(line -> line.contains("last_exit_code{")).allMatch(line -> line.endsWith(" 0"));
        assertThat(after).filteredOn(line -> line.contains("last_exit_code{")).noneMatch(line -> line.endsWith(" 0"));
        assertThat(after)
                .containsAll(good.stream()
                        .filter(line -> line.contains("timestamp_seconds"))
                        .toList());
    }

    @Test
    void shouldNotFailBackupWhenMetricsCannotBeWritten() throws Exception {
        init();

        CtlRun run = run(
                "backup",
                "create",
                "--repo",
                "main",
                "--metrics-dir",
                home.resolve("none").toString());

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).contains("warning: --metrics-dir: the metrics were not written");
        assertThat(run("backup", "status").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldCountMissingRepositoryAsFailedRun() throws Exception {
        init();
        Path metrics = Files.createDirectory(home.resolve("metrics"));
        Files.move(repo, home.resolve("unmounted"));

        CtlRun run = run("backup", "create", "--repo", "main", "--metrics-dir", metrics.toString());

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(Files.readString(metrics.resolve("raftkv_backup_test_main.prom")))
                .containsPattern("last_exit_code\\{.*} 4\n")
                .containsPattern("failures_total\\{.*} 1\n");
    }

    @Test
    void shouldRebuildCatalogFromArchives() throws Exception {
        init();
        String lost = backUp();
        String damaged = backUp();
        String gone = backUp();
        Files.delete(repo.resolve("catalogue/" + lost + ".json"));
        corruptByte(repo.resolve("catalogue/" + damaged + ".json"), 40);
        Files.delete(repo.resolve(gone + ".tar.gz"));
        Files.writeString(repo.resolve("b-notes.txt"), "of somebody");

        assertThat(run("backup", "list").code())
                .as("a list that lacks a corrupt entry")
                .isEqualTo(ExitCode.PARTIAL);
        CtlRun check = run("repo", "check");
        assertThat(check.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(check.out())
                .contains(lost + "  it is not in the catalog")
                .contains(damaged + "  its catalog entry is corrupt")
                .contains(gone + "  its archive is missing")
                .contains("b-notes.txt  this file does not belong to the repository");
        assertThat(run("repo", "check", "--rebuild").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run("repo", "check", "--rebuild", "--yes").code()).isEqualTo(ExitCode.OK);

        assertThat(run("backup", "list", "-o", "name").outLines()).containsExactly(damaged, lost);
        assertThat(run("repo", "check").out()).endsWith("2 backups, no problems\n");
        assertThat(repo.resolve("b-notes.txt")).hasContent("of somebody");
    }

    @Test
    void shouldRefuseToInitializeNonEmptyDirectory() throws Exception {
        Files.createDirectories(repo);
        Files.writeString(repo.resolve("letter"), "dear");

        assertThat(run("repo", "init", repo.toString()).code()).isEqualTo(ExitCode.REFUSED);
        assertThat(names(repo)).containsExactly("letter");
        assertThat(run("backup", "create", "--repo", repo.toString()).code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldLeaveNothingWhenTheSourceIsDamaged() throws Exception {
        init();
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(archive)) {
            gzip.write("complete, but not a tar file".repeat(100).getBytes(StandardCharsets.UTF_8));
        }
        cluster.node(2).backup(archive.toByteArray(), archive.size());

        CtlRun create = run("backup", "create", "--repo", "main");

        assertThat(create.code()).as(create.err()).isEqualTo(ExitCode.DAMAGED);
        assertThat(names(repo.resolve("incoming"))).isEmpty();
        assertThat(run("backup", "list", "-o", "name").outLines()).isEmpty();
        assertThat(run("backup", "status").out()).contains("exit 11");
    }

    @Test
    void shouldShowTheLockHolderAndUnlockOnlyWhenConfirmed() throws Exception {
        init();
        Files.createDirectories(repo.resolve("locks"));
        Files.writeString(
                repo.resolve("locks/x.json"),
                "{\"operation\":\"backup prune\",\"exclusive\":true,"
                        + "\"user\":\"eva\",\"host\":\"ops7\",\"since_millis\":1}");

        CtlRun create = run("backup", "create", "--repo", "main");
        assertThat(create.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(create.err()).contains("backup prune by eva on ops7");
        assertThat(run("repo", "unlock").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run("repo", "unlock", "--dry-run").err()).contains("DRY RUN: nothing changed");
        assertThat(names(repo.resolve("locks"))).containsExactly("x.json");
        assertThat(run("repo", "unlock", "--yes").out())
                .contains("removed the lock held by backup prune by eva on ops7");
        assertThat(run("backup", "create", "--repo", "main").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldWarnToBackUpNewKey() {
        Path key = home.resolve("not/there/yet.key");
        String[] init = {"--encrypt", "--key-file", key.toString()};

        CtlRun first = run("repo", "init", repo.toString(), init[0], init[1], init[2]);
        CtlRun second = run("repo", "init", home.resolve("second").toString(), init[0], init[1], init[2]);

        assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.OK);
        assertThat(first.err())
                .contains("the only copy of the new key is in " + key, "copy this file to a safe location now");
        assertThat(second.err()).isEmpty();
    }

    @Test
    void shouldCopyOnlyIntactBackupsThatTheTargetLacks() throws Exception {
        init();
        Path second = home.resolve("second");
        assertThat(run("repo", "init", second.toString(), "--name", "second").code())
                .isEqualTo(ExitCode.OK);
        String first = backUp();
        String latest = backUp();

        CtlRun copy = run("backup", "copy", "--repo", "main", "--to", "second");
        assertThat(copy.code()).as(copy.err()).isEqualTo(ExitCode.OK);
        assertThat(copy.outLines()).hasSize(1).allMatch(line -> line.contains(latest + " copied"));
        assertThat(run("backup", "copy", "--repo", "main", "--to", "second", "--all")
                        .out())
                .contains(first + " copied", "already had " + latest);
        assertThat(run("backup", "verify", "latest", "--read-data", "--repo", "second")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(run("repo", "check", "--repo", "second").code()).isEqualTo(ExitCode.OK);

        String damaged = backUp();
        corruptByte(repo.resolve(damaged + ".tar.gz"), 100);
        CtlRun refused = run("backup", "copy", damaged, "--repo", "main", "--to", "second");
        assertThat(refused.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(names(second)).doesNotContain(damaged + ".tar.gz", damaged + ".json");
        assertThat(names(second.resolve("incoming"))).isEmpty();
        assertThat(run("backup", "copy", "--repo", "main", "--to", repo.toString())
                        .code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldPrintAKeyThatWorksWhenItIsTypedBack() throws Exception {
        init("--encrypt", "--key-file", home.resolve("backup.key").toString());
        CtlRun shown = run("repo", "key", "show");
        assertThat(shown.code()).as(shown.err()).isEqualTo(ExitCode.OK);

        Path typed = Files.writeString(home.resolve("typed"), shown.out().toUpperCase(Locale.ROOT));
        Path other = Files.writeString(home.resolve("other"), "raftkv-backup-key-1 " + "0".repeat(64));
        for (Path file : List.of(typed, other)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(run("repo", "key", "check", typed.toString()).out()).contains("can decrypt the backups");
        CtlRun wrong = run("repo", "key", "check", other.toString());
        assertThat(wrong.code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(wrong.err()).contains("requires key").doesNotContain("0000000000");
    }

    @Test
    void shouldEncryptVerifyAndRestoreWithTheKeyOnly() throws Exception {
        Path key = home.resolve("backup.key");
        init("--encrypt", "--key-file", key.toString());
        String id = backUp();
        cluster.close();
        Path archive = home.resolve("copy");
        Files.copy(repo.resolve(id + ".tar.gz.enc"), archive);
        String data = home.resolve("new").toString();

        assertThat(run("backup", "verify", "--read-data").code()).isEqualTo(ExitCode.OK);
        assertThat(run("backup", "verify", archive.toString()).code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(run("restore", "run", archive.toString(), "--data-dir", data, "--yes")
                        .code())
                .isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(Files.exists(Path.of(data))).isFalse();
        assertThat(run("restore", "run", archive.toString(), "--key-file", key.toString(), "--data-dir", data, "--yes")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(Path.of(data, "snapshots/snapshot-60/000012.sst")).hasContent("state at 60");

        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(run("backup", "verify", "--read-data").code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(run("backup", "verify").code())
                .as("verifying the checksum does not require the key")
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldCountInvalidKeyFileAsFailedRun() throws Exception {
        Path key = home.resolve("backup.key");
        Path metrics = Files.createDirectory(home.resolve("metrics"));
        init("--encrypt", "--key-file", key.toString());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));

        CtlRun run = run("backup", "create", "--repo", "main", "--metrics-dir", metrics.toString());

        assertThat(run.code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(metrics.resolve("raftkv_backup_test_main.prom"))
                .content()
                .containsPattern("last_exit_code\\{.*} 17\n");
        assertThat(run("backup", "status").out()).contains("exit 17");
    }

    /** Anyone with write access to the repository's storage can forge an archive and its catalog entry. */
    @Test
    void shouldRejectPlaintextArchiveInEncryptedRepository() throws Exception {
        init("--encrypt", "--key-file", home.resolve("backup.key").toString());
        String id = backUp();
        Path forged = home.resolve("forged.tar.gz");
        assertThat(run("backup", "create", forged.toString()).code()).isEqualTo(ExitCode.OK);
        Files.copy(forged, repo.resolve(id + ".tar.gz.enc"), StandardCopyOption.REPLACE_EXISTING);
        cluster.close();
        Path data = home.resolve("new");

        CtlRun verify = run("backup", "verify", id, "--read-data");
        CtlRun restore = run(
                "restore", "run", repo.resolve(id + ".tar.gz.enc").toString(), "--data-dir", data.toString(), "--yes");

        assertThat(verify.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(verify.err()).contains("it is not encrypted, but all backups here are");
        assertThat(run("backup", "status", "--max-age", "1h").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(restore.code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(data).doesNotExist();
    }

    @Test
    void shouldRejectRegularFileAsRepository() throws Exception {
        Path file = Files.writeString(home.resolve("file"), "");

        CtlRun init = run("repo", "init", file.toString());

        assertThat(init.code()).isEqualTo(ExitCode.USAGE);
        assertThat(init.err()).isEqualTo("error: " + file + ": this is a file, not a directory\n");
    }

    @Test
    void shouldReadDecompressedArchive() throws Exception {
        Path compressed = home.resolve("b.tar.gz");
        Path decompressed = home.resolve("b.tar");
        run("backup", "create", compressed.toString());
        try (InputStream in = new GZIPInputStream(Files.newInputStream(compressed))) {
            Files.copy(in, decompressed);
        }

        assertThat(run("backup", "verify", decompressed.toString()).out()).contains("archive is intact");

        Files.write(decompressed, Arrays.copyOf(Files.readAllBytes(decompressed), (int) Files.size(decompressed) / 2));
        assertThat(run("backup", "verify", decompressed.toString()).code()).isEqualTo(ExitCode.DAMAGED);
    }

    @Test
    void shouldNotWritePlaintextArchiveIntoEncryptedRepository() {
        init("--encrypt", "--key-file", home.resolve("key").toString());
        String plain = home.resolve("plain").toString();
        run("repo", "init", plain);

        CtlRun refused = run("backup", "create", repo.toString());
        CtlRun warned = run("backup", "create", plain);

        assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("--repo " + repo);
        assertThat(warned.code()).isEqualTo(ExitCode.OK);
        assertThat(warned.err()).contains("will not be in its catalog", "--repo " + plain);
    }

    @Test
    void shouldRefreshMarkerToSurviveAgeBasedCleanup() throws Exception {
        init();
        Path marker = repo.resolve("raftkv-repository.json");
        String content = Files.readString(marker);
        Instant yesterday = Instant.now().minus(Duration.ofHours(25));
        Files.setLastModifiedTime(marker, FileTime.from(yesterday));

        backUp();

        assertThat(marker).hasContent(content);
        assertThat(Files.getLastModifiedTime(marker).toInstant()).isAfter(yesterday.plus(Duration.ofDays(1)));
    }

    @Test
    void shouldIncludeManualBackupInScheduleMetrics() throws Exception {
        init();
        String units = home.resolve("units").toString();
        Path metrics = Files.createDirectory(home.resolve("node exporter"));
        run("backup", "schedule", "install", "--dir", units, "--metrics-dir", metrics.toString());
        String labels = "{cluster=\"test\",repo=\"main\",kind=\"full\"} ";
        Path file = Files.writeString(
                metrics.resolve("raftkv_backup_test_main.prom"), "raftkv_backup_last_exit_code" + labels + "7\n");

        CtlRun.with(home).environment("SYSTEMD_UNIT_PATH", units).run("backup", "create");

        assertThat(Files.readString(file))
                .contains("last_verified_timestamp_seconds" + labels, "last_exit_code" + labels + "7");
    }

    @Test
    void shouldExplainInvalidRateOrTime() {
        init();
        backUp();

        assertThat(run("backup", "create", "--rate", "20Mb/s").err()).contains("is in bits");
        assertThat(run(
                                "restore",
                                "plan",
                                "--to-time",
                                "2999-01-01 00:00",
                                "--data-dir",
                                home.resolve("new").toString())
                        .err())
                .contains("in the future");
    }

    /**
     * A final backup holds the data that a restore replaced, and is kept for seven days. Without its catalog entry and
     * the copy in {@code metadata}, any full backup could be one.
     */
    @Test
    void shouldNotPruneRecentBackupsOfUnknownPurpose() throws Exception {
        init();
        backUp();
        backUp();
        new LocalDisk().deleteTree(repo.resolve("catalogue"));
        new LocalDisk().deleteTree(repo.resolve("metadata"));

        assertThat(run("repo", "check", "--rebuild", "--yes").out()).contains("its purpose is unknown");
        backUp();

        assertThat(run("backup", "prune", "--keep-last", "1", "--yes").out()).contains("possibly the final backup");
        assertThat(run("backup", "list", "-o", "name").outLines()).hasSize(3);
    }

    /** Versions before 1.5 wrote no copies to {@code metadata}, which a rebuild needs to know a backup's purpose. */
    @Test
    void shouldAddMissingCopiesOfCatalogEntriesWhenPruning() throws Exception {
        init();
        backUp();
        String newest = backUp();
        new LocalDisk().deleteTree(repo.resolve("metadata"));
        run("backup", "prune", "--keep-last", "2", "--yes");
        new LocalDisk().deleteTree(repo.resolve("catalogue"));
        run("repo", "check", "--rebuild", "--yes");

        run("backup", "prune", "--keep-last", "1", "--yes");

        assertThat(run("backup", "list", "-o", "name").outLines()).containsExactly(newest);
        assertThat(repo.resolve("metadata").toFile().list()).containsExactly(newest + ".json");
    }
}
