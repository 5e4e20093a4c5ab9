package io.raftkv.ctl.service.repository.sftp;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.host.SshServer;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests raftkvctl commands with an SFTP repository on a real sshd. */
@Tag("seeded")
final class SftpRepositoryIT {
    private static final int KILLS = 5;
    private static final int TORTURE_KILLS = 200;
    /** Large enough that the archive is uploaded in many chunks and verified with the host's shell. */
    private static final int STATE_BYTES = 12 << 20;

    private static final int KILL_DELAY_MILLIS_MAX = 4_000;

    /**
     * The backup phase in which the kill occurs. The {@code SERVER_} phases cut the connections instead of killing
     * raftkvctl.
     */
    private enum KillPhase {
        SENDING,
        SERVER_SENDING,
        PUBLISHED,
        SERVER_MARKED,
        ANY
    }

    @TempDir
    private Path home;

    private final Map<KillPhase, Integer> killsByPhase = new EnumMap<>(KillPhase.class);
    private SshServer server;
    private FakeCluster cluster;
    private Path remoteDirectory;
    private String repo;

    @BeforeEach
    void start() throws Exception {
        server =
                SshServer.start(Files.createDirectory(home.resolve("server")), List.of("Subsystem sftp internal-sftp"));
        remoteDirectory = home.resolve("srv/raftkv");
        repo = "sftp://node1" + remoteDirectory + "?ssh_config="
                + server.clientConfiguration("user", server.writeKnownHosts("host"), server.port());
        cluster = FakeCluster.of(1);
        cluster.node(1).applied(100);
        byte[] state = new byte[STATE_BYTES];
        new Random(1).nextBytes(state);
        DataDirectoryFixture.create(home.resolve("data"), DataDirectoryFixture.CLUSTER, 60, 100, state);
        cluster.node(1).backupOf(home.resolve("data"), 60);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        server.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .endpoints(cluster.endpoints())
                .environment("TMPDIR", home.toString())
                .run(arguments);
    }

    private String succeed(String... arguments) {
        CtlRun run = run(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run.out();
    }

    @Test
    void shouldBehaveLikeDirectoryRepository() throws Exception {
        Path key = home.resolve("key");
        succeed("repo", "init", repo, "--name", "main", "--encrypt", "--key-file", key.toString());
        long before = server.logins();
        String first = succeed("backup", "create", "-o", "name").strip();
        assertThat(server.logins() - before)
                .as("each command uses one connection")
                .isEqualTo(1);
        cluster.node(1).applied(110);
        DataDirectoryFixture.create(home.resolve("data"), 60, 110);
        succeed("backup", "create", "--incremental");

        assertThat(succeed("backup", "list")).contains(first, "incr 1");
        succeed("backup", "verify", "latest", "--chain");
        succeed("backup", "verify", "latest", "--read-data");
        String second = home.resolve("second").toString();
        succeed("repo", "init", second, "--encrypt", "--key-file", key.toString());
        succeed("backup", "copy", "--to", second);
        try (Stream<Path> entries = Files.list(remoteDirectory.resolve("catalogue"))) {
            for (Path entry : entries.toList()) {
                Files.delete(entry);
            }
        }
        succeed("repo", "check", "--rebuild", "--yes");
        assertThat(succeed("backup", "prune", "--keep-last", "1", "--yes")).contains("needed by");
        assertThat(succeed("repo", "check", "--repo", remoteDirectory.toString()))
                .as("the repository is also readable as a local directory")
                .contains("2 backups, no problems");
    }

    @Test
    @Tag("weekly-processes")
    void shouldLeaveOnlyCompleteBackupsWhenAnyProcessIsKilled() throws Exception {
        succeed("repo", "init", repo);

        Campaign.of("backups over SFTP killed", KILLS, TORTURE_KILLS).forEachSeed(this::killOnce);

        System.out.println("killed while " + killsByPhase);
        assertThat(killsByPhase).hasSizeGreaterThanOrEqualTo(KillPhase.values().length - 1);
    }

    private void killOnce(long seed) throws Exception {
        Random random = new Random(seed);
        KillPhase phase = KillPhase.values()[(int) (seed % KillPhase.values().length)];
        List<String> before = archives("");
        Process process = new KillableCtl(home, random)
                .start("backup", "create", "--repo", repo, "--endpoints", cluster.endpoints());
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(KILL_DELAY_MILLIS_MAX));
        int bytes = random.nextInt(STATE_BYTES);
        Await.closely(
                () -> phase + " or the process's exit; " + Files.readString(home.resolve("err")),
                KillableCtl.STEP_MAX,
                () -> !process.isAlive()
                        || switch (phase) {
                            case SENDING, SERVER_SENDING -> bytesSent() > bytes;
                            case SERVER_MARKED -> !archives("incoming").isEmpty() || bytesSent() >= 0;
                            case PUBLISHED -> archives("").size() > before.size();
                            case ANY -> System.nanoTime() >= until;
                        });
        if (process.isAlive()) {
            killsByPhase.merge(phase, 1, Integer::sum);
        }
        if (phase.name().startsWith("SERVER")) {
            server.cutConnections();
            assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue())
                    .as("the backup continues over a new connection; %s", Files.readString(home.resolve("err")))
                    .isZero();
        } else {
            process.destroyForcibly().waitFor();
        }

        assertThat(archives("")).as("%s, seed %s", phase, seed).containsAll(before);
        succeed("repo", "check", "--read-data", "--repo", remoteDirectory.toString());
        if (phase == KillPhase.ANY) {
            succeed("backup", "create", "--repo", repo);
            assertThat(archives("incoming")).isEmpty();
            assertThat(succeed("repo", "check", "--repo", repo)).contains("no problems");
        }
    }

    /** Returns the size of the largest archive in {@code incoming/}, or -1 if there is none yet. */
    private long bytesSent() throws IOException {
        long sent = -1;
        for (String archive : archives("incoming")) {
            sent = Math.max(
                    sent,
                    remoteDirectory
                            .resolve("incoming")
                            .resolve(archive)
                            .toFile()
                            .length());
        }
        return sent;
    }

    private List<String> archives(String directory) throws IOException {
        Path files = remoteDirectory.resolve(directory);
        if (!Files.exists(files)) {
            return List.of();
        }
        try (Stream<Path> names = Files.list(files)) {
            return names.map(name -> name.getFileName().toString())
                    .filter(name -> name.matches("b-.*\\.tar\\.gz.*") && !name.endsWith(".entry"))
                    .toList();
        }
    }
}
