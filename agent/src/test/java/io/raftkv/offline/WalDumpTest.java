package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.flipBit;
import static io.raftkv.offline.StoppedNodeFixture.run;
import static io.raftkv.offline.StoppedNodeFixture.segments;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code raftkv-agent offline wal-dump} prints each entry up to any corruption, followed by a verdict on the
 * log. The node's last entry puts the key {@code tail4} in term 3.
 */
class WalDumpTest {
    @TempDir
    static Path home;

    private static StoppedNodeFixture node;

    @TempDir
    Path temporary;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    @Test
    void shouldShowEveryEntryOnceAndInOrder() throws IOException {
        List<JsonNode> lines = lines(run("wal-dump", "-o", "json", node.data));

        JsonNode verdict = lines.remove(lines.size() - 1);
        assertThat(lines)
                .extracting(line -> line.path("index").asLong())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(lines).hasSize((int) node.lastIndex);
        assertThat(verdict.path("kind").asText()).isEqualTo("WalVerdict");
        assertThat(verdict.path("verdict").asText()).isEqualTo("whole");
    }

    @Test
    void shouldShowMutationsAndIncludeValuesOnlyOnRequest() throws IOException {
        String range = "--from=" + node.lastIndex;

        assertThat(run("wal-dump", range, node.data).out())
                .contains(node.lastIndex + "  term 3  data  20", "    put tail4  4 bytes\n", ".wal at byte ");
        assertThat(run("wal-dump", range, "--values", node.data).out()).contains("put tail4  4 bytes  tail");
    }

    @Test
    void shouldShowTheMembersOfAConfiguration() {
        assertThat(run("wal-dump", "--to", 10, node.data).out()).contains("voters node1:7000, node2:7000, node3:7000");
    }

    @Test
    void shouldShowADamagedLogUpToTheDamageAndChangeNothing() throws IOException {
        Path damaged = node.copyTo(temporary.resolve("damaged"));
        flipBit(segments(damaged).get(1), 200);
        Map<String, String> before = StoppedNodeFixture.fileDigests(damaged);

        CommandOutput result = run("wal-dump", "-o", "json", damaged);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        List<JsonNode> lines = lines(result);
        JsonNode verdict = lines.get(lines.size() - 1);
        assertThat(verdict.path("usable").asBoolean()).isFalse();
        assertThat(verdict.path("verdict").asText())
                .contains(segments(damaged).get(1).getFileName().toString(), "at byte");
        assertThat(verdict.path("last_index").asLong())
                .isEqualTo(lines.get(lines.size() - 2).path("index").asLong());
        assertThat(StoppedNodeFixture.fileDigests(damaged)).isEqualTo(before);
    }

    @Test
    void shouldRefuseARangeThatEndsBeforeItBegins() {
        CommandOutput result = run("wal-dump", "--from", 9, "--to", 3, node.data);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.USAGE.value());
        assertThat(result.err()).contains("--to 3 is before --from 9", "try: --from 3 --to 9");
    }

    private static List<JsonNode> lines(CommandOutput result) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : result.out().lines().toList()) {
            lines.add(Json.mapper().readTree(line));
        }
        return lines;
    }
}
