package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Half of a cluster of four is killed under writes, and a disk with it. What a majority had acknowledged is then on a
 * survivor, so none of it may be missing after the recovery, however often raftkvctl and the survivors are killed on
 * the way: behind a sample of the records of its journal in the default build, behind each under torture.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("release-processes")
@Tag("seeded")
final class QuorumRecoveryIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int NODES = 4;
    private static final int WRITES = Campaign.scaled(25, 200);
    /** Of its journal, up to when the chosen member is started: begun, then two steps with two records each. */
    private static final int RECORDS_WITH_A_WAY_BACK = 5;

    @TempDir
    private Path home;

    private Random random;
    private KillableCtl program;
    private List<String> lost;
    private List<String> survivors;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldKeepAcknowledgedWritesAcrossKillsAndAborts() throws Exception {
        long seed = Campaign.of("quorum recovered", 1, 1).firstSeed();
        random = new Random(seed);
        program = new KillableCtl(home, random);
        program.succeed("playground", "start", "--nodes", Integer.toString(NODES));
        String cluster = status().path("cluster_id").asText();
        Map<String, String> urls = program.agents();
        draw(urls.keySet());
        System.out.println("recovery without " + lost + ", seed " + seed);
        Set<String> acknowledged;
        try (ContinuousWriter writer = ContinuousWriter.start(List.copyOf(urls.values()))) {
            Await.that("writes", SOON, () -> writer.acknowledged().size() > WRITES);
            program.succeed("playground", "kill", lost.get(0), lost.get(1));
            new LocalDisk().deleteTree(data(lost.get(1)));
            Files.move(data(lost.get(0)), oldDisk()); // a machine that is gone with its data, until somebody finds it
            recoverThroughKills(cluster);
            acknowledged = writer.acknowledged();
        }

        requireHealthy(survivors);
        Set<String> missing = new TreeSet<>(acknowledged);
        missing.removeAll(
                new HashSet<>(program.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                        .outLines()));
        assertThat(missing).as("acknowledged and not there").isEmpty();
        assertThat(keptBeside(survivors))
                .as("data set aside of who joined anew")
                .hasSize(1);
        requireFencedUntilEmptied(lost.get(0), urls.get(lost.get(0)));
    }

    private void draw(Set<String> nodes) {
        List<String> drawn = new ArrayList<>(nodes);
        Collections.shuffle(drawn, random);
        lost = List.copyOf(drawn.subList(0, NODES / 2));
        survivors = List.copyOf(new TreeSet<>(drawn.subList(NODES / 2, NODES)));
    }

    private void recoverThroughKills(String cluster) throws Exception {
        String[] recover = {
            "recover",
            "quorum",
            "--context",
            "playground",
            "--lost",
            String.join(",", lost),
            "--accept-data-loss=" + cluster,
            "--yes"
        };
        Await.that("nobody leads", SOON, () -> status().path("leader").asText().isEmpty());
        int aborted = 0;
        for (int kill = 1 + stride(RECORDS_WITH_A_WAY_BACK - 1);
                kill <= RECORDS_WITH_A_WAY_BACK;
                kill += stride(RECORDS_WITH_A_WAY_BACK)) {
            Process process = program.start(recover);
            String id = program.awaitOperation(process);
            assertThat(program.killAfterRecords(process, id, kill)).isTrue();
            if (servesAlready(id)) {
                resumeThroughKills(id); // it was faster than the kill, or found its members stopped
                return;
            }
            program.succeed("op", "abort", id, "--yes");
            assertThat(program.stateOf(id)).isEqualTo("aborted");
            assertThat(keptBeside(survivors)).isEmpty();
            aborted++;
        }
        System.out.println("recovery aborted after a kill -9 behind " + aborted + " records");
        Process process = program.start(recover);
        String id = program.awaitOperation(process);
        program.killAfterRecords(process, id, RECORDS_WITH_A_WAY_BACK + 1);
        CtlRun late = program.ctl("op", "abort", id, "--yes");
        assertThat(late.code()).as(late.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(late.err()).contains("was started in the new epoch", "raftkvctl op resume " + id);
        resumeThroughKills(id);
    }

    /** Whether the chosen member may have been started: from there on, no way leads back. */
    private boolean servesAlready(String id) throws IOException {
        return Files.readString(program.journal(id))
                .contains("\"type\":\"intended\",\"step\":" + RecoverySteps.START_SURVIVOR_STEP + ",");
    }

    private void resumeThroughKills(String id) throws Exception {
        int kills = 1;
        int records = program.recordsOf(id);
        Process process = program.start("op", "resume", id);
        while (program.killAfterRecords(process, id, records + 1 + stride(8))) {
            kills++;
            records = program.recordsOf(id);
            program.killAnAgentPerhaps(survivors);
            process = program.start("op", "resume", id);
        }
        assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(program.stateOf(id)).as(program.output()).isEqualTo("done");
        assertThat(program.succeed("op", "resume", id, "-o", "json").out()).contains("\"kind\" : \"Recovered\"");
        System.out.println("recovery resumed after " + kills + " times kill -9, of " + records + " records");
    }

    /** To the record of the next kill: a sample in the default build, each under torture. */
    private int stride(int most) {
        return Campaign.scaled(1 + random.nextInt(most), 1);
    }

    private void requireHealthy(List<String> voters) throws IOException {
        program.succeed("wait", "--for=healthy", "--context", "playground");
        List<String> voting = new ArrayList<>();
        for (JsonNode node : status().path("nodes")) {
            assertThat(node.path("suffrage").asText()).as(node.toString()).isEqualTo("Voter");
            voting.add(node.path("id").asText());
        }
        assertThat(voting).containsExactlyInAnyOrderElementsOf(voters);
    }

    /** With its old data a lost member serves nobody; emptied, it joins as new. */
    private void requireFencedUntilEmptied(String node, String url) throws Exception {
        Files.move(oldDisk(), data(node));
        Process start = program.start("playground", "start", node);
        try (AgentClient old = AgentClient.of(Context.of(node, List.of(url)), Optional.empty(), SOON)) {
            Await.that(node + " says that it was superseded", SOON, () -> {
                try {
                    old.withTimeout(Duration.ofSeconds(1)).put(new byte[] {'k'}, new byte[0], WriteCondition.ALWAYS);
                    throw new AssertionError(node + " took a write with its old data");
                } catch (CtlException e) {
                    return e.code().equals("SUPERSEDED");
                }
            });
        }
        start.destroyForcibly().waitFor();
        program.succeed("playground", "kill", node);
        Files.move(data(node), oldDisk());
        // All at once: the one that is further must not tell the founder of then that it is still a member.
        program.succeed("playground", "start");
        requireHealthy(Stream.concat(survivors.stream(), lost.stream()).toList());
        requireNotCountedWhileFenced(node);
    }

    /** Of four voters one answers and votes for nobody: then the three others are all needed. */
    private void requireNotCountedWhileFenced(String voter) throws Exception {
        assertThat(status().path("tolerates").asInt()).isEqualTo(1);
        program.succeed("playground", "kill", voter);
        new LocalDisk().deleteTree(data(voter));
        Files.move(oldDisk(), data(voter));
        Process start = program.start("playground", "start", voter);
        Await.that(voter + " answers, and is fenced", SOON, () -> {
            JsonNode status = status();
            return status.path("tolerates").asInt(-1) == 0
                    && status.path("findings").findValuesAsText("code").contains("NO_VOTE");
        });
        start.destroyForcibly().waitFor();

        for (String needed : survivors) {
            CtlRun run = program.ctl("node", "restart", needed, "--context", "playground", "--dry-run");
            assertThat(run.code()).as(run.out()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err())
                    .contains("without " + needed + " the cluster would lose quorum", voter + " is reachable but");
        }
    }

    private Path oldDisk() {
        return home.resolve("disk");
    }

    private Path data(String node) {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground/" + node + "/data");
    }

    private List<Path> keptBeside(List<String> nodes) throws IOException {
        List<Path> kept = new ArrayList<>();
        for (String node : nodes) {
            try (Stream<Path> files = Files.list(data(node).getParent())) {
                files.filter(file ->
                                file.getFileName().toString().startsWith("data.") && !file.endsWith("data.operations"))
                        .forEach(kept::add);
            }
        }
        return kept;
    }

    /** Also of a cluster that is not healthy, which has an exit code of its own. */
    private JsonNode status() throws IOException {
        return Json.mapper()
                .readTree(program.ctl("status", "--context", "playground", "-o", "json")
                        .out());
    }
}
