package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a real cluster and kills raftkvctl with SIGKILL after journal records. The default build samples the
 * records.
 *
 * <p>A resumed restore must have the same result as an uninterrupted one, even if agents are also killed and a client
 * writes continuously. An aborted restore must leave the cluster unchanged.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class InterruptedRestoreIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int WRITES = Campaign.scaled(15, 50);

    @TempDir
    private Path home;

    private Path archive;
    private Random random;
    private KillableCtl cli;

    private void startClusterAndBackUp(int nodes, long seed) {
        System.out.println("interrupted restore, seed " + seed);
        random = new Random(seed);
        cli = new KillableCtl(home, random);
        archive = home.resolve("before.tar.gz");
        cli.succeed("playground", "start", "--nodes", Integer.toString(nodes));
        cli.succeed("kv", "put", "backed-up", "1", "--context", "playground");
        cli.succeed("backup", "create", archive.toString(), "--context", "playground");
        cli.succeed("kv", "put", "later", "2", "--context", "playground");
    }

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldCompleteWhenKilledAfterEachRecordAndResumed() throws Exception {
        int nodes = Campaign.scaled(2, 3);
        startClusterAndBackUp(nodes, seed());
        List<String> agents = List.copyOf(cli.agents().keySet());
        try (ContinuousWriter writer =
                ContinuousWriter.start(List.copyOf(cli.agents().values()))) {
            Await.that("writes", TIMEOUT, () -> writer.acknowledged().size() > WRITES);
            TreeSet<String> lost = writer.acknowledged();
            restoreWithKills(nodes, agents);
            int writesBeforeCompletion = writer.acknowledged().size();
            Await.that(
                    "writes after the restore",
                    TIMEOUT,
                    () -> writer.acknowledged().size() > writesBeforeCompletion + WRITES);
            assertSingleCutoverPoint(lost, writer.acknowledged());
        }
    }

    /**
     * Asserts that all writes after the backup are lost up to a single point, and that all later writes are present.
     */
    private void assertSingleCutoverPoint(TreeSet<String> lost, TreeSet<String> acknowledged) {
        TreeSet<String> missing = new TreeSet<>(acknowledged);
        cli.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                .outLines()
                .forEach(missing::remove);
        assertThat(missing)
                .as("missing keys include all writes from before the restore")
                .containsAll(lost);
        assertThat(missing)
                .as("missing keys form a prefix of the acknowledged writes")
                .containsExactlyElementsOf(acknowledged.headSet(missing.last(), true));
    }

    private void restoreWithKills(int nodes, List<String> agents) throws Exception {
        int records = 0;
        int kills = 0;
        Process process = cli.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
        String id = cli.awaitOperation(process);
        while (cli.killAfterRecords(process, id, records + stride(6))) {
            kills++;
            records = cli.recordsOf(id);
            assertThat(cli.stateOf(id)).isEqualTo("interrupted");
            assertThat(cli.ctl("restore", "run", archive.toString(), "--context", "playground", "--yes")
                            .code())
                    .as("a second restore is rejected while the first is unfinished")
                    .isEqualTo(ExitCode.REFUSED);
            cli.killAnAgentPerhaps(agents);
            process = cli.start("op", "resume", id);
            records++; // counts the record that the resume adds
        }

        assertThat(process.exitValue()).as(cli.output()).isIn(0, KillableCtl.KILLED);
        assertThat(cli.stateOf(id)).isEqualTo("done");
        assertThat(keys()).containsExactly("backed-up");
        assertThat(dataDirectorySiblings("backup.")).hasSize(nodes);
        assertThat(cli.succeed("op", "resume", id, "-o", "json").out()).contains("\"kind\" : \"Restored\"");
        assertThat(dataDirectorySiblings("restoring"))
                .as("staging directories are removed even if the last kill preceded the cleanup")
                .isEmpty();
        System.out.println("restore resumed after " + kills + " kills and " + records + " records");
    }

    @Test
    void shouldRollBackWhenKilledInEachStepAndAborted() throws Exception {
        startClusterAndBackUp(Campaign.scaled(1, 3), seed());
        int aborted = 0;
        for (int kill = stride(5); ; kill += stride(5)) {
            cli.succeed("kv", "put", "round", Integer.toString(kill), "--context", "playground");
            Process process = cli.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
            String id = cli.awaitOperation(process);
            if (!cli.killAfterRecords(process, id, kill)) {
                break;
            }
            Process abort = cli.start("op", "abort", id, "--yes");
            if (kill % 2 == 0) { // Also kill the abort while it runs. It is repeated below.
                cli.killAfterRecords(abort, id, cli.recordsOf(id) + 1 + kill % 3);
            }
            abort.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
            cli.succeed("op", "abort", id, "--yes");

            assertThat(cli.stateOf(id)).isEqualTo("aborted");
            cli.succeed("wait", "--for=healthy", "--context", "playground");
            assertThat(keys()).containsExactly("backed-up", "later", "round");
            assertThat(cli.succeed("kv", "get", "round", "--context", "playground")
                            .out())
                    .startsWith(Integer.toString(kill));
            assertThat(dataDirectorySiblings("restoring")).isEmpty();
            assertThat(dataDirectorySiblings("backup.")).isEmpty();
            aborted++;
        }

        assertThat(keys()).containsExactly("backed-up");
        assertThat(aborted).isGreaterThan(Campaign.scaled(1, 5));
        System.out.println("restore killed and aborted " + aborted + " times");
    }

    @Test
    @Tag("weekly-processes")
    void shouldStopBetweenTwoStepsWhenControlCIsPressed() throws Exception {
        startClusterAndBackUp(2, seed());
        Process process = cli.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
        String id = cli.awaitOperation(process);
        cli.awaitRecords(process, id, 12); // the second node is starting, so a full rollback is needed

        KillableCtl.signal("INT", process);

        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(cli.output()).contains("stopping after this step", "raftkvctl op resume " + id);
        List<String> types = cli.recordTypes(id);
        assertThat(types.get(types.size() - 1)).isEqualTo("done");
        cli.succeed("op", "abort", id, "--yes");
        cli.succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(keys()).containsExactly("backed-up", "later");
    }

    /** The journal must not contain the token, and only its owner may access it. */
    @Test
    @Tag("weekly-processes")
    void shouldKeepNoSecretInTheJournal() throws Exception {
        startClusterAndBackUp(1, seed());
        Files.writeString(home.resolve("token"), "secret-token");
        cli.succeed(
                "restore",
                "run",
                archive.toString(),
                "--context",
                "playground",
                "--yes",
                "--token-file",
                home.resolve("token").toString());

        String id = cli.operations().get(0);
        assertThat(Files.readString(cli.journal(id))).doesNotContain("secret");
        assertThat(Files.getPosixFilePermissions(cli.journal(id))).hasSize(2);
    }

    /** Returns a random number of journal records until the next kill. The torture tier always uses 1. */
    private int stride(int max) {
        return Campaign.scaled(1 + random.nextInt(max), 1);
    }

    private static long seed() {
        return Campaign.of("restore killed", 1, 1).firstSeed();
    }

    private List<String> keys() {
        return cli.succeed("kv", "list", "-o", "name", "--context", "playground").outLines().stream()
                .filter(key -> !key.startsWith("written/"))
                .toList();
    }

    private List<String> dataDirectorySiblings(String infix) throws IOException {
        Path playground = home.resolve(".local/state/raftkvctl/playgrounds/playground");
        try (Stream<Path> files = Files.walk(playground, 2)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("data." + infix))
                    .toList();
        }
    }
}
