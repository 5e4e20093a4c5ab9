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
 * A restore of a real cluster, by a real raftkvctl that is killed with -9 after records of its journal, a sample of
 * them in the default build: resumed it ends as one that was let be, also when agents were killed and a client never
 * stops writing; aborted the cluster is as it was.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class InterruptedRestoreIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int WRITES = Campaign.scaled(15, 50);

    @TempDir
    private Path home;

    private Path archive;
    private Random random;
    private KillableCtl program;

    private void backUp(int nodes, long seed) {
        System.out.println("restore to be interrupted, seed " + seed);
        random = new Random(seed);
        program = new KillableCtl(home, random);
        archive = home.resolve("before.tar.gz");
        program.succeed("playground", "start", "--nodes", Integer.toString(nodes));
        program.succeed("kv", "put", "backed-up", "1", "--context", "playground");
        program.succeed("backup", "create", archive.toString(), "--context", "playground");
        program.succeed("kv", "put", "later", "2", "--context", "playground");
    }

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldCompleteWhenKilledAfterEachRecordAndResumed() throws Exception {
        int nodes = Campaign.scaled(2, 3);
        backUp(nodes, seed());
        List<String> agents = List.copyOf(program.agents().keySet());
        try (ContinuousWriter writer =
                ContinuousWriter.start(List.copyOf(program.agents().values()))) {
            Await.that("writes", SOON, () -> writer.acknowledged().size() > WRITES);
            TreeSet<String> lost = writer.acknowledged();
            restoreThroughKills(nodes, agents);
            int untilRestored = writer.acknowledged().size();
            Await.that(
                    "writes after the restore",
                    SOON,
                    () -> writer.acknowledged().size() > untilRestored + WRITES);
            requireNotMixed(lost, writer.acknowledged());
        }
    }

    /** What was written after the backup is gone up to some moment, and from then on all of it is there. */
    private void requireNotMixed(TreeSet<String> lost, TreeSet<String> acknowledged) {
        TreeSet<String> gone = new TreeSet<>(acknowledged);
        program.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                .outLines()
                .forEach(gone::remove);
        assertThat(gone).as("written before the restore").containsAll(lost);
        assertThat(gone)
                .as("acknowledged, and not there")
                .containsExactlyElementsOf(acknowledged.headSet(gone.last(), true));
    }

    private void restoreThroughKills(int nodes, List<String> agents) throws Exception {
        int records = 0;
        int kills = 0;
        Process process = program.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
        String id = program.awaitOperation(process);
        while (program.killAfterRecords(process, id, records + stride(6))) {
            kills++;
            records = program.recordsOf(id);
            assertThat(program.stateOf(id)).isEqualTo("interrupted");
            assertThat(program.ctl("restore", "run", archive.toString(), "--context", "playground", "--yes")
                            .code())
                    .as("a second restore beside the unfinished one")
                    .isEqualTo(ExitCode.REFUSED);
            program.killAnAgentPerhaps(agents);
            process = program.start("op", "resume", id);
            records++; // that of the resumption
        }

        assertThat(process.exitValue()).as(program.output()).isIn(0, KillableCtl.KILLED);
        assertThat(program.stateOf(id)).isEqualTo("done");
        assertThat(keys()).containsExactly("backed-up");
        assertThat(besideTheData("backup.")).hasSize(nodes);
        assertThat(program.succeed("op", "resume", id, "-o", "json").out()).contains("\"kind\" : \"Restored\"");
        assertThat(besideTheData("restoring"))
                .as("also when the last kill came before it was tidied")
                .isEmpty();
        System.out.println("restore resumed after " + kills + " times kill -9, of " + records + " records");
    }

    @Test
    void shouldRollBackWhenKilledInEachStepAndAborted() throws Exception {
        backUp(Campaign.scaled(1, 3), seed());
        int aborted = 0;
        for (int kill = stride(5); ; kill += stride(5)) {
            program.succeed("kv", "put", "round", Integer.toString(kill), "--context", "playground");
            Process process = program.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
            String id = program.awaitOperation(process);
            if (!program.killAfterRecords(process, id, kill)) {
                break;
            }
            Process abort = program.start("op", "abort", id, "--yes");
            if (kill % 2 == 0) { // the abort, too, is killed on its way, and repeated
                program.killAfterRecords(abort, id, program.recordsOf(id) + 1 + kill % 3);
            }
            abort.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
            program.succeed("op", "abort", id, "--yes");

            assertThat(program.stateOf(id)).isEqualTo("aborted");
            program.succeed("wait", "--for=healthy", "--context", "playground");
            assertThat(keys()).containsExactly("backed-up", "later", "round");
            assertThat(program.succeed("kv", "get", "round", "--context", "playground")
                            .out())
                    .startsWith(Integer.toString(kill));
            assertThat(besideTheData("restoring")).isEmpty();
            assertThat(besideTheData("backup.")).isEmpty();
            aborted++;
        }

        assertThat(keys()).containsExactly("backed-up");
        assertThat(aborted).isGreaterThan(Campaign.scaled(1, 5));
        System.out.println("restore aborted after a kill -9 behind " + aborted + " records");
    }

    @Test
    @Tag("weekly-processes")
    void shouldStopBetweenTwoStepsWhenControlCIsPressed() throws Exception {
        backUp(2, seed());
        Process process = program.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
        String id = program.awaitOperation(process);
        program.awaitRecords(process, id, 12); // the second node is being started: everything has to be taken back

        KillableCtl.signal("INT", process);

        assertThat(process.waitFor()).isEqualTo(130);
        assertThat(program.output()).contains("stopping after this step", "raftkvctl op resume " + id);
        List<String> types = program.recordTypes(id);
        assertThat(types.get(types.size() - 1)).isEqualTo("done");
        program.succeed("op", "abort", id, "--yes");
        program.succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(keys()).containsExactly("backed-up", "later");
    }

    /**
     * Also where a real SSH session would leave them: nothing in the journal is secret, and only its owner reads it.
     */
    @Test
    @Tag("weekly-processes")
    void shouldKeepNoSecretInTheJournal() throws Exception {
        backUp(1, seed());
        Files.writeString(home.resolve("token"), "secret-token");
        program.succeed(
                "restore",
                "run",
                archive.toString(),
                "--context",
                "playground",
                "--yes",
                "--token-file",
                home.resolve("token").toString());

        String id = program.operations().get(0);
        assertThat(Files.readString(program.journal(id))).doesNotContain("secret");
        assertThat(Files.getPosixFilePermissions(program.journal(id))).hasSize(2);
    }

    /** To the record of the next kill: a sample in the default build, each under torture. */
    private int stride(int most) {
        return Campaign.scaled(1 + random.nextInt(most), 1);
    }

    private static long seed() {
        return Campaign.of("restore killed", 1, 1).firstSeed();
    }

    private List<String> keys() {
        return program.succeed("kv", "list", "-o", "name", "--context", "playground").outLines().stream()
                .filter(key -> !key.startsWith("written/"))
                .toList();
    }

    private List<String> besideTheData(String infix) throws IOException {
        Path playground = home.resolve(".local/state/raftkvctl/playgrounds/playground");
        try (Stream<Path> files = Files.walk(playground, 2)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("data." + infix))
                    .toList();
        }
    }
}
