package io.raftkv.ctl.service.repository.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.S3Server;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests raftkvctl commands with a repository on a real S3-compatible server. */
@Tag("seeded")
final class S3RepositoryIT {
    private static final int KILLS = 3;
    private static final int TORTURE_KILLS = 100;
    /** The approximate time from the creation of a backup's in-progress marker to the backup's end. */
    private static final int KILL_DELAY_MILLIS_MAX = 600;

    private enum Victim {
        CLIENT,
        SERVER
    }

    /** The kills that have hit a backup before it was published. */
    private final Set<Victim> interruptedBy = EnumSet.noneOf(Victim.class);

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private S3Server server;
    private KillableCtl raftkvctl;
    private String repo;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        DataDirectoryFixture.create(home.resolve("data"), DataDirectoryFixture.CLUSTER, 60, 100);
        cluster.node(1).applied(100);
        server = S3Server.start(Files.createDirectory(home.resolve("s3")));
        raftkvctl = new KillableCtl(home, new Random(1));
        repo = server.address(server.newBucket(), home);
        raftkvctl.succeed("repo", "init", repo);
    }

    @AfterEach
    void stop() {
        server.close();
        cluster.close();
    }

    private CtlRun backUp(String repository) {
        cluster.node(1).backupOf(home.resolve("data"), 60);
        return raftkvctl.succeed(
                "backup", "create", "--endpoints", cluster.endpoints(), "-o", "name", "--repo", repository);
    }

    @Test
    void shouldCopyPruneRepairAndRestore() throws Exception {
        Path local = home.resolve("local");
        raftkvctl.succeed("repo", "init", local.toString());
        String old = backUp(local.toString()).outLines().get(0);
        raftkvctl.succeed("backup", "copy", "--repo", local.toString(), "--to", repo);
        String newest = backUp(repo).outLines().get(0);
        assertThat(raftkvctl
                        .succeed("backup", "list", "--repo", repo, "-o", "name")
                        .outLines())
                .containsExactly(newest, old);

        raftkvctl.succeed("backup", "prune", "--repo", repo, "--keep-last", "1", "--yes");
        S3Address address = S3Address.of(new RepositoryAddress(repo));
        // Delete the backup's catalog entry, which the rebuild must recreate.
        server.client()
                .deleteObject(delete -> delete.bucket(address.bucket()).key("raftkv/catalogue/" + newest + ".json"));
        raftkvctl.succeed("repo", "check", "--rebuild", "--repo", repo, "--yes");
        raftkvctl.succeed("backup", "verify", newest, "--read-data", "--repo", repo);
        cluster.close();
        Path restored = home.resolve("restored");
        // The agent is disabled, because it would expect real data instead of the fixture's fake snapshot.
        CtlRun restore = CtlRun.with(home)
                .environment("RAFTKV_AGENT", "/none")
                .run("restore", "run", "latest", "--repo", repo, "--data-dir", restored.toString(), "--yes");

        assertThat(restore.code()).as(restore.err()).isEqualTo(ExitCode.OK);
        assertThat(restored).isNotEmptyDirectory();
    }

    /** Kills either raftkvctl or the S3 server at a random time during a backup. */
    @Test
    @Tag("weekly-processes")
    void shouldSucceedWhenRerunAfterKill() throws Exception {
        backUp(repo);

        Campaign.of("backups on S3 killed", KILLS, TORTURE_KILLS)
                .forEachSeed(() -> interruptedBy.size() == Victim.values().length, this::killOnce);

        assertThat(interruptedBy).containsExactlyInAnyOrder(Victim.values());
    }

    private void killOnce(long seed) throws Exception {
        Random random = new Random(seed);
        List<String> before = ids();
        cluster.node(1).backupOf(home.resolve("data"), 60);
        Process process = raftkvctl.start("backup", "create", "--endpoints", cluster.endpoints(), "--repo", repo);
        Path incoming = home.resolve("s3/buckets/" + repo.split("/")[2] + "/raftkv/incoming");
        Await.closely(
                () -> "a backup begins; " + raftkvctl.output(),
                KillableCtl.STEP_MAX,
                () -> !process.isAlive() || hasInProgressMarker(incoming));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(KILL_DELAY_MILLIS_MAX)));
        Victim victim = seed % 2 == 0 ? Victim.CLIENT : Victim.SERVER;
        if (victim == Victim.CLIENT) {
            process.destroyForcibly().waitFor();
        } else {
            server.kill();
        }
        if (hasInProgressMarker(incoming) && catalogSize(incoming.resolveSibling("catalogue")) == before.size()) {
            interruptedBy.add(victim);
        }
        if (victim == Victim.SERVER) {
            server.startAgain();
            assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }

        assertThat(ids()).as("seed %s", seed).containsAll(before);
        backUp(repo);
        assertThat(raftkvctl.ctl("repo", "check", "--read-data", "--repo", repo))
                .as("seed %s; %s", seed, raftkvctl.output())
                .extracting(CtlRun::code)
                .isEqualTo(ExitCode.OK);
    }

    private static boolean hasInProgressMarker(Path incoming) throws Exception {
        try (var files = Files.list(incoming)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("b-"));
        } catch (NoSuchFileException empty) {
            return false; // The server deletes an empty directory.
        }
    }

    private static long catalogSize(Path catalog) throws Exception {
        try (var files = Files.list(catalog)) {
            return files.filter(file -> file.toString().endsWith(".json")).count();
        }
    }

    private List<String> ids() {
        return raftkvctl.succeed("backup", "list", "--repo", repo, "-o", "name").outLines();
    }
}
