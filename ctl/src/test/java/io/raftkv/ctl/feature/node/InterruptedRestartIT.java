package io.raftkv.ctl.feature.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a rolling restart of three real agents while a client writes, and kills raftkvctl with SIGKILL after journal
 * records. The default build samples the records, and the torture tier uses all of them.
 *
 * <p>After a resume, every node must have restarted exactly once and must be serving. After an abort, every node must
 * be serving. No acknowledged write may be lost, and the client's longest wait must stay within a limit.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class InterruptedRestartIT {
    private static final int STRIDE_MAX = 2;
    private static final int ABORT_STRIDE_MAX = 4;
    /** The number of aborted restarts. The torture tier continues until a restart completes before the kill. */
    private static final int ABORTS = 2;
    /** Allows for several leadership transfers and elections on a heavily loaded machine. */
    private static final long GAP_MILLIS_MAX = 15_000;

    private static final String[] RESTART = {"node", "restart", "--all", "--context", "playground", "--yes"};

    @TempDir
    private Path home;

    private Random random;
    private KillableCtl cli;

    @BeforeEach
    void startPlayground() {
        long seed = Campaign.of("restart killed", 1, 1).firstSeed();
        System.out.println("interrupted restart, seed " + seed);
        random = new Random(seed);
        cli = new KillableCtl(home, random);
        cli.succeed("playground", "start", "--nodes", "3");
    }

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    @Tag("release-processes")
    void shouldRestartEachNodeOnceWhenItIsKilledAndResumed() throws Exception {
        Map<String, Long> before = bootCounts();
        int kills = 0;
        try (ContinuousWriter writer = ContinuousWriter.start(urls())) {
            Process process = cli.start(RESTART);
            String id = cli.awaitOperation(process);
            int records = 0;
            while (cli.killAfterRecords(process, id, records + stride(STRIDE_MAX))) {
                kills++;
                records = cli.recordsOf(id);
                process = cli.start("op", "resume", id);
                records++; // counts the record that the resume adds
            }
            process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
            if (!cli.stateOf(id).equals("done")) {
                cli.succeed("op", "resume", id);
            }

            assertThat(cli.stateOf(id)).as(output()).isEqualTo("done");
            assertThat(cli.succeed("op", "resume", id, "-o", "json").out()).contains("\"kind\" : \"Restarted\"");
            assertServingWithoutLostWrites(writer);
        }
        String output = output();
        assertThat(bootCounts())
                .allSatisfy((node, boots) -> assertThat(boots - before.get(node))
                        .as("starts of %s; %s", node, output)
                        .isEqualTo(1));
        assertThat(kills).isGreaterThan(2);
        System.out.println("restart resumed after " + kills + " kills");
    }

    @Test
    @Tag("weekly-processes")
    void shouldLeaveEveryNodeServingWhenItIsKilledAndAborted() throws Exception {
        int aborted = 0;
        try (ContinuousWriter writer = ContinuousWriter.start(urls())) {
            for (int kill = stride(ABORT_STRIDE_MAX);
                    aborted < Campaign.scaled(ABORTS, Integer.MAX_VALUE);
                    kill += stride(ABORT_STRIDE_MAX)) {
                Map<String, Long> before = bootCounts();
                Process process = cli.start(RESTART);
                String id = cli.awaitOperation(process);
                if (!cli.killAfterRecords(process, id, kill)) {
                    process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
                    break;
                }
                Process abort = cli.start("op", "abort", id, "--yes");
                if (aborted % 2 == 0) { // Also kill the abort while it runs. It is repeated below.
                    cli.killAfterRecords(abort, id, cli.recordsOf(id) + 1 + random.nextInt(3));
                }
                abort.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
                cli.succeed("op", "abort", id, "--yes");

                assertThat(cli.stateOf(id)).isEqualTo("aborted");
                assertServingWithoutLostWrites(writer);
                assertThat(bootCounts())
                        .allSatisfy((node, boots) -> assertThat(boots - before.get(node))
                                .as("starts of %s", node)
                                .isLessThanOrEqualTo(1));
                aborted++;
            }
            assertServingWithoutLostWrites(writer);
        }
        assertThat(aborted).isGreaterThan(0);
        System.out.println("restart killed and aborted " + aborted + " times");
    }

    @Test
    @Tag("weekly-processes")
    void shouldStopAtNodeThatFailsToStartAndAbortAfterRepair() throws Exception {
        Path config = home.resolve(".local/state/raftkvctl/playgrounds/playground/node2/config.yaml");
        String validConfig = Files.readString(config);
        String leader = status().path("leader").asText();
        if (leader.equals("node2")) {
            cli.succeed("leader", "transfer", "--to", "node1", "--context", "playground");
        }
        Map<String, Long> before = bootCounts();
        try (ContinuousWriter writer = ContinuousWriter.start(urls())) {
            Files.writeString(config, validConfig + "\nno_such_section:\n  x: 1\n");

            CtlRun run = cli.ctl("node", "restart", "node2", "--context", "playground", "--yes");
            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.FAILURE);
            assertThat(run.err()).contains("node2 exited during startup", "no_such_section", "raftkvctl op resume");
            String id = cli.operations().get(0);
            assertThat(cli.ctl(RESTART).code())
                    .as("a second restart is rejected while the first is unfinished")
                    .isEqualTo(ExitCode.REFUSED);
            assertThat(cli.ctl("op", "abort", id, "--yes").code())
                    .as("the abort fails while the node cannot start")
                    .isEqualTo(ExitCode.FAILURE);

            Files.writeString(config, validConfig);
            cli.succeed("op", "abort", id, "--yes");
            assertServingWithoutLostWrites(writer);
        }
        Map<String, Long> after = bootCounts();
        assertThat(after.get("node1")).isEqualTo(before.get("node1"));
        assertThat(after.get("node3")).isEqualTo(before.get("node3"));
    }

    /** Returns a random number of journal records until the next kill. The torture tier always uses 1. */
    private int stride(int max) {
        return Campaign.scaled(1 + random.nextInt(max), 1);
    }

    private void assertServingWithoutLostWrites(ContinuousWriter writer) throws Exception {
        cli.succeed("wait", "--for=healthy", "--context", "playground");
        for (JsonNode node : status().path("nodes")) {
            assertThat(node.path("state").asText()).as(node.toString()).isEqualTo("up");
        }
        List<String> listed = cli.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                .outLines();
        // Use sets, because there can be a million keys.
        Set<String> lost = new TreeSet<>(writtenBefore(writer, listed));
        lost.removeAll(new HashSet<>(listed));
        assertThat(lost).as("acknowledged writes that are missing").isEmpty();
        System.out.println("restart: " + listed.size() + " keys written meanwhile, longest gap "
                + writer.longestGapMillis() + " ms");
        assertThat(writer.longestGapMillis()).isLessThan(GAP_MILLIS_MAX);
    }

    /**
     * Returns the acknowledged keys up to the last listed key. The writer keeps running after the listing, so later
     * keys cannot be expected in it.
     */
    private static List<String> writtenBefore(ContinuousWriter writer, List<String> listed) {
        return listed.isEmpty()
                ? List.of()
                : List.copyOf(writer.acknowledged().headSet(listed.get(listed.size() - 1), true));
    }

    private JsonNode status() throws IOException {
        return Json.mapper()
                .readTree(cli.succeed("status", "--context", "playground", "-o", "json")
                        .out());
    }

    private List<String> urls() throws IOException {
        List<String> urls = new ArrayList<>();
        status().path("nodes").forEach(node -> urls.add(node.path("http").asText()));
        return urls;
    }

    /** Returns each node's number of starts on its data directory, which is stored in the boot ID's upper bits. */
    private Map<String, Long> bootCounts() throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        for (JsonNode node : status().path("nodes")) {
            counts.put(
                    node.path("id").asText(),
                    Long.parseLong(
                                    node.has("bootId")
                                            ? node.path("bootId").asText()
                                            : node.path("boot_id").asText())
                            >>> 20);
        }
        return counts;
    }

    private String output() throws IOException {
        return cli.output();
    }
}
