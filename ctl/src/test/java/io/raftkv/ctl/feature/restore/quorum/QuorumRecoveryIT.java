package io.raftkv.ctl.feature.restore.quorum;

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
 * Kills two nodes of a four-node cluster during writes, and removes their data. Every acknowledged write is on at least
 * one survivor, so the quorum recovery must not lose any, however often raftkvctl and the survivors are killed.
 *
 * <p>The default build kills raftkvctl after a sample of its journal records, and the torture tier after every record.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("release-processes")
@Tag("seeded")
final class QuorumRecoveryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 4;
    private static final int WRITES = Campaign.scaled(25, 200);
    /**
     * The number of journal records before the chosen survivor is started, up to which a rollback is possible: the
     * initial record, and two records for each of two steps.
     */
    private static final int RECORDS_BEFORE_POINT_OF_NO_RETURN = 5;

    @TempDir
    private Path home;

    private Random random;
    private KillableCtl cli;
    private List<String> lost;
    private List<String> survivors;

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldKeepAcknowledgedWritesAcrossKillsAndAborts() throws Exception {
        long seed = Campaign.of("quorum recovered", 1, 1).firstSeed();
        random = new Random(seed);
        cli = new KillableCtl(home, random);
        cli.succeed("playground", "start", "--nodes", Integer.toString(NODES));
        String cluster = status().path("cluster_id").asText();
        Map<String, String> urls = cli.agents();
        chooseLostNodes(urls.keySet());
        System.out.println("recovery without " + lost + ", seed " + seed);
        Set<String> acknowledged;
        try (ContinuousWriter writer = ContinuousWriter.start(List.copyOf(urls.values()))) {
            Await.that("writes", TIMEOUT, () -> writer.acknowledged().size() > WRITES);
            cli.succeed("playground", "kill", lost.get(0), lost.get(1));
            new LocalDisk().deleteTree(data(lost.get(1)));
            Files.move(data(lost.get(0)), oldDisk()); // simulates a lost host that later returns with its data
            recoverWithKills(cluster);
            acknowledged = writer.acknowledged();
        }

        assertHealthy(survivors);
        Set<String> missing = new TreeSet<>(acknowledged);
        missing.removeAll(new HashSet<>(cli.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                .outLines()));
        assertThat(missing).as("acknowledged writes that are missing").isEmpty();
        assertThat(setAsideDirectories(survivors))
                .as("set-aside data of the survivor that rejoined")
                .hasSize(1);
        assertFencedUntilDataIsRemoved(lost.get(0), urls.get(lost.get(0)));
    }

    private void chooseLostNodes(Set<String> nodes) {
        List<String> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        lost = List.copyOf(shuffled.subList(0, NODES / 2));
        survivors = List.copyOf(new TreeSet<>(shuffled.subList(NODES / 2, NODES)));
    }

    private void recoverWithKills(String cluster) throws Exception {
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
        Await.that(
                "the cluster has no leader",
                TIMEOUT,
                () -> status().path("leader").asText().isEmpty());
        int aborted = 0;
        for (int kill = 1 + stride(RECORDS_BEFORE_POINT_OF_NO_RETURN - 1);
                kill <= RECORDS_BEFORE_POINT_OF_NO_RETURN;
                kill += stride(RECORDS_BEFORE_POINT_OF_NO_RETURN)) {
            Process process = cli.start(recover);
            String id = cli.awaitOperation(process);
            assertThat(cli.killAfterRecords(process, id, kill)).isTrue();
            if (isPastPointOfNoReturn(id)) {
                resumeWithKills(id); // the recovery was already past the rollback point
                return;
            }
            cli.succeed("op", "abort", id, "--yes");
            assertThat(cli.stateOf(id)).isEqualTo("aborted");
            assertThat(setAsideDirectories(survivors)).isEmpty();
            aborted++;
        }
        System.out.println("recovery killed and aborted " + aborted + " times");
        Process process = cli.start(recover);
        String id = cli.awaitOperation(process);
        cli.killAfterRecords(process, id, RECORDS_BEFORE_POINT_OF_NO_RETURN + 1);
        CtlRun late = cli.ctl("op", "abort", id, "--yes");
        assertThat(late.code()).as(late.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(late.err()).contains("was started in the new epoch", "raftkvctl op resume " + id);
        resumeWithKills(id);
    }

    /** Returns whether the chosen survivor may have been started, after which a rollback is impossible. */
    private boolean isPastPointOfNoReturn(String id) throws IOException {
        return Files.readString(cli.journal(id))
                .contains("\"type\":\"intended\",\"step\":" + RecoverySteps.START_SURVIVOR_STEP + ",");
    }

    private void resumeWithKills(String id) throws Exception {
        int kills = 1;
        int records = cli.recordsOf(id);
        Process process = cli.start("op", "resume", id);
        while (cli.killAfterRecords(process, id, records + 1 + stride(8))) {
            kills++;
            records = cli.recordsOf(id);
            cli.killAnAgentPerhaps(survivors);
            process = cli.start("op", "resume", id);
        }
        assertThat(process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(cli.stateOf(id)).as(cli.output()).isEqualTo("done");
        assertThat(cli.succeed("op", "resume", id, "-o", "json").out()).contains("\"kind\" : \"Recovered\"");
        System.out.println("recovery resumed after " + kills + " kills and " + records + " records");
    }

    /** Returns a random number of journal records until the next kill. The torture tier always uses 1. */
    private int stride(int max) {
        return Campaign.scaled(1 + random.nextInt(max), 1);
    }

    private void assertHealthy(List<String> voters) throws IOException {
        cli.succeed("wait", "--for=healthy", "--context", "playground");
        List<String> voting = new ArrayList<>();
        for (JsonNode node : status().path("nodes")) {
            assertThat(node.path("suffrage").asText()).as(node.toString()).isEqualTo("Voter");
            voting.add(node.path("id").asText());
        }
        assertThat(voting).containsExactlyInAnyOrderElementsOf(voters);
    }

    /**
     * Asserts that a lost member rejects writes while it has its old data, and rejoins with an empty data directory.
     */
    private void assertFencedUntilDataIsRemoved(String node, String url) throws Exception {
        Files.move(oldDisk(), data(node));
        Process start = cli.start("playground", "start", node);
        try (AgentClient old = AgentClient.of(Context.of(node, List.of(url)), Optional.empty(), TIMEOUT)) {
            Await.that(node + " reports that it was superseded", TIMEOUT, () -> {
                try {
                    old.withTimeout(Duration.ofSeconds(1)).put(new byte[] {'k'}, new byte[0], WriteCondition.ALWAYS);
                    throw new AssertionError(node + " accepted a write with its old data");
                } catch (CtlException e) {
                    return e.code().equals("SUPERSEDED");
                }
            });
        }
        start.destroyForcibly().waitFor();
        cli.succeed("playground", "kill", node);
        Files.move(data(node), oldDisk());
        // Start both lost nodes at once: the node that gets ahead must not tell the original bootstrap node that it is
        // still a member.
        cli.succeed("playground", "start");
        assertHealthy(Stream.concat(survivors.stream(), lost.stream()).toList());
        assertFencedVoterIsNotCounted(node);
    }

    /** Asserts that a reachable but fenced voter does not count toward quorum, so all three other voters are needed. */
    private void assertFencedVoterIsNotCounted(String voter) throws Exception {
        assertThat(status().path("tolerates").asInt()).isEqualTo(1);
        cli.succeed("playground", "kill", voter);
        new LocalDisk().deleteTree(data(voter));
        Files.move(oldDisk(), data(voter));
        Process start = cli.start("playground", "start", voter);
        Await.that(voter + " is reachable and fenced", TIMEOUT, () -> {
            JsonNode status = status();
            return status.path("tolerates").asInt(-1) == 0
                    && status.path("findings").findValuesAsText("code").contains("NO_VOTE");
        });
        start.destroyForcibly().waitFor();

        for (String needed : survivors) {
            CtlRun run = cli.ctl("node", "restart", needed, "--context", "playground", "--dry-run");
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

    private List<Path> setAsideDirectories(List<String> nodes) throws IOException {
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

    /** Returns the cluster's status and ignores the exit code, which is nonzero for an unhealthy cluster. */
    private JsonNode status() throws IOException {
        return Json.mapper()
                .readTree(cli.ctl("status", "--context", "playground", "-o", "json")
                        .out());
    }
}
