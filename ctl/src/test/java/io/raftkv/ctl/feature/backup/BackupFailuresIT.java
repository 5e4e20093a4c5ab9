package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.SmallDisk;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that each failure of a backup or restore has the right exit code and one error line, and leaves no partial
 * files. The repository is on a small file system that the tests fill, shrink or remount.
 */
final class BackupFailuresIT {
    private static final int DISK_KIBIBYTES = 8_000;

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private SmallDisk disk;
    private Path mounted;
    private Path repo;
    private Path archive;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        mounted = home.resolve("mounted");
        disk = SmallDisk.at(mounted, DISK_KIBIBYTES);
        repo = mounted.resolve("repo");
        Path data = home.resolve("node");
        DataDirectoryFixture.create(data, 60, 400);
        archive = home.resolve("archive.tar.gz");
        BackupSource source = DataDirectoryFixture.source(data, 60, 400);
        new BackupWriter(new LocalDisk(), Clock.systemUTC()).write(source, archive, BackupProgressListener.NONE);
        byte[] bytes = Files.readAllBytes(archive);
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).backup(bytes, bytes.length);
        }
        run("context", "add", "test", "--endpoints", cluster.endpoints());
        succeed("repo", "init", repo.toString(), "--name", "main");
        succeed("backup", "create", "--quiet");
    }

    @AfterEach
    void stop() {
        cluster.close();
        disk.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    private void succeed(String... arguments) {
        CtlRun run = run(arguments);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
    }

    private enum Fault {
        NO_LEADER(ExitCode.NO_LEADER, "the cluster has no leader"),
        LEADER_LOST_MEANWHILE(ExitCode.NO_LEADER, "NO_LEADER"),
        TOKEN_EXPIRED(ExitCode.ACCESS_DENIED, "UNAUTHENTICATED"),
        ROLE_TOO_LOW(ExitCode.ACCESS_DENIED, "FORBIDDEN"),
        NODE_FENCED(ExitCode.REFUSED, "SUPERSEDED"),
        UNREACHABLE(ExitCode.REFUSED, "no suitable source node"),
        TRUNCATED_RESPONSE(ExitCode.FAILURE, "was cut off"),
        DISK_FULL(ExitCode.NO_ROOM, "bytes"),
        READ_ONLY(ExitCode.NOT_WRITABLE, "mounted read-only"),
        NOT_MOUNTED(ExitCode.NOT_FOUND, "its disk is not mounted"),
        LOCKED_BY_PRUNE(ExitCode.LOCKED, "backup prune by eva on ops7");

        private final ExitCode code;
        private final String message;

        Fault(ExitCode code, String message) {
            this.code = code;
            this.message = message;
        }
    }

    private void inject(Fault fault) throws Exception {
        switch (fault) {
            case NO_LEADER -> cluster.leader("");
            case LEADER_LOST_MEANWHILE -> failBackups(ErrorCode.NO_LEADER);
            case TOKEN_EXPIRED -> failBackups(ErrorCode.UNAUTHENTICATED);
            case ROLE_TOO_LOW -> failBackups(ErrorCode.FORBIDDEN);
            case NODE_FENCED -> failBackups(ErrorCode.SUPERSEDED);
            case UNREACHABLE -> cluster.close();
            case TRUNCATED_RESPONSE -> {
                byte[] bytes = Files.readAllBytes(archive);
                for (int number = 1; number <= 3; number++) {
                    cluster.node(number).backup(bytes, bytes.length / 2);
                }
            }
            case DISK_FULL -> disk.size(500);
            case READ_ONLY -> disk.readOnly();
            case NOT_MOUNTED -> {
                disk.close();
                disk = SmallDisk.at(mounted, DISK_KIBIBYTES);
                Files.createDirectories(repo);
            }
            case LOCKED_BY_PRUNE ->
                Files.writeString(
                        repo.resolve("locks/x.json"),
                        "{\"operation\":\"backup prune\",\"exclusive\":true,"
                                + "\"user\":\"eva\",\"host\":\"ops7\",\"since_millis\":1}");
        }
    }

    private void failBackups(ErrorCode code) {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).failNext(code);
        }
    }

    @ParameterizedTest
    @Tag("weekly-processes")
    @EnumSource
    void shouldReportFailureAndLeaveNoFiles(Fault fault) throws Exception {
        inject(fault);
        List<String> before = files();

        CtlRun create = run("backup", "create", "--repo", "main", "--quiet");

        assertFailure(create, fault.code, fault.message);
        assertThat(files()).isEqualTo(before);
    }

    /**
     * Allows one more file in each attempt, so that the creation of each file fails in turn. A verified archive is kept
     * even if its catalog entry cannot be written.
     */
    @Test
    void shouldLeaveNoPartialArchiveWhenDiskFillsAtAnyPoint() throws Exception {
        int freeInodes = 0;
        int kept = 0;
        CtlRun create;
        do {
            disk.limitFreeInodes(freeInodes);
            List<String> before = files();
            create = run("backup", "create", "--repo", "main", "--quiet");
            if (create.code() == ExitCode.PARTIAL) {
                assertFailure(create, ExitCode.PARTIAL, "No space left on device; the backup is kept");
                freeInodes++;
                kept++;
            } else if (create.code() != ExitCode.OK) {
                assertFailure(create, ExitCode.NO_ROOM, "No space left on device");
                assertThat(files()).as("with room for %s files", freeInodes).isEqualTo(before);
                freeInodes++;
            }
        } while (create.code() != ExitCode.OK);

        assertThat(freeInodes).isBetween(3, 12);
        assertThat(kept).as("no space for the entry, and for its copy").isEqualTo(2);
        assertThat(run("repo", "check").out()).isEqualTo("2 backups, no problems\n");
    }

    /** A prune must work on a full disk. It deletes the reserve file {@code spare-room} to write its lock. */
    @Test
    @Tag("weekly-processes")
    void shouldPruneAFullDisk() throws Exception {
        succeed("backup", "create", "--quiet");
        disk.fill();
        assertFailure(run("backup", "create", "--quiet"), ExitCode.NO_ROOM, "No space left on device");

        String[] prune = {"backup", "prune", "--keep-last", "1"};
        succeed(with(prune, "--dry-run"));
        assertThat(repo.resolve("spare-room")).as("for the prune itself").exists();
        succeed(with(prune, "--yes"));

        assertThat(run("repo", "check").out()).isEqualTo("1 backup, no problems\n");
    }

    @Test
    @Tag("weekly-processes")
    void shouldRefuseRestoreToFullOrReadOnlyDisk() throws Exception {
        Path data = mounted.resolve("data");
        Files.createDirectories(data.resolve("snapshots"));
        String[] restore = {"restore", "run", archive.toString(), "--data-dir", data.toString(), "--yes"};
        disk.size(300);
        List<String> before = files();

        assertFailure(run(restore), ExitCode.NO_ROOM, "are needed; nothing was changed");
        assertThat(files()).isEqualTo(before);
        disk.readOnly();
        assertFailure(run(restore), ExitCode.NOT_WRITABLE, data.getParent().toString());
        assertThat(files()).isEqualTo(before);
    }

    @Test
    @Tag("weekly-processes")
    void shouldDistinguishMissingKeyFromWrongKey() throws Exception {
        Path encrypted = home.resolve("encrypted");
        Path key = home.resolve("right.key");
        Path other = home.resolve("other.key");
        succeed("repo", "init", encrypted.toString(), "--encrypt", "--key-file", key.toString());
        succeed("repo", "init", home.resolve("elsewhere").toString(), "--encrypt", "--key-file", other.toString());
        String[] create = {"backup", "create", "--quiet", "--repo", encrypted.toString()};

        assertFailure(run(create), ExitCode.KEY_NEEDED, "no key was given");
        assertFailure(run(with(create, "--key-file", other.toString())), ExitCode.KEY_NEEDED, "but the given key is");
        assertFailure(run(with(create, "--key-file", home.resolve("none").toString())), ExitCode.KEY_NEEDED, "none");
        succeed(with(create, "--key-file", key.toString()));
    }

    private static String[] with(String[] command, String... more) {
        return Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new);
    }

    private static void assertFailure(CtlRun run, ExitCode code, String message) {
        assertThat(run.code()).as(run.err()).isEqualTo(code);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains(message);
        assertThat(run.err().lines().filter(line -> line.startsWith("error: ")))
                .as(run.err())
                .hasSize(1);
    }

    /** Lists all files except {@code last-run.json}, in which a failure is recorded. */
    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(mounted)) {
            return files.map(file -> mounted.relativize(file).toString())
                    .filter(name -> !name.endsWith("last-run.json"))
                    .sorted()
                    .toList();
        }
    }
}
