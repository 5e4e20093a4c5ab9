package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.TokenApi;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which copy's tokens a directory adopts. The later copy has revoked the JWTs of {@code leaver}. */
final class TokensCommandTest {
    @TempDir
    private static Path home;

    private static StoppedNodeFixture earlier;
    private static Path later;

    private Path target;

    @BeforeAll
    static void createCopies() throws Exception {
        earlier = new StoppedNodeFixture(home.resolve("earlier"));
        later = earlier.copyTo(home.resolve("later"));
        Mutation revocation =
                new Mutation.Put(Bytes.utf8("denied/leaver"), Bytes.wrap(Json.bytes(new JwtRevocation("leaver", 1))));
        try (NodeIncarnation node = StoppedNodeFixture.node(later).startInTerm(StoppedNodeFixture.TERM + 1)) {
            node.commitTogether(List.of(new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(revocation))));
        }
    }

    @BeforeEach
    void copyEarlierData(@TempDir Path directory) {
        target = earlier.copyTo(directory.resolve("data"));
    }

    @Test
    void shouldAdoptTheNewestCopyRatherThanADeposedLeadersLongerLog() throws IOException {
        assertThat(importInto(target, export(later), export(earlier.data).put("revision", 1L << 50)))
                .isTrue();

        assertThat(target.resolve(TokenApi.PRESERVED_TOKENS_FILE)).content().contains("leaver");
    }

    @Test
    void shouldIgnoreAnEarlierCopyAndAnotherCluster() throws IOException {
        assertThat(importInto(later, export(earlier.data))).isFalse();
        assertThat(importInto(target)).isFalse();
        assertThat(importInto(target, export(later).put("cluster_id", "other"))).isFalse();

        assertThat(later.resolve(TokenApi.PRESERVED_TOKENS_FILE)).doesNotExist();
        assertThat(target.resolve(TokenApi.PRESERVED_TOKENS_FILE)).doesNotExist();
    }

    @Test
    void shouldKeepAndPassOnTheTokensOfARestoreThatHasNotStarted() throws IOException {
        importInto(target, export(later));

        assertThat(importInto(target, export(earlier.data))).isTrue();
        assertThat(export(target).toString()).contains("leaver");
    }

    @Test
    void shouldReplaceARunningNodesListOnlyWithAHigherRevision() throws IOException {
        ObjectNode running = export(later).without(List.of("epoch", "term"));
        Files.write(target.resolve(TokenApi.PRESERVED_TOKENS_FILE), Json.bytes(running));

        importInto(target, export(earlier.data));
        assertThat(export(target)).isEqualTo(running);

        importInto(target, export(earlier.data).put("revision", 1L << 50));
        assertThat(export(target).path("denied")).isEmpty();
    }

    @Test
    void shouldReportThatCorruptionMayHideRevocations() throws IOException {
        StoppedNodeFixture.flipBit(StoppedNodeFixture.segments(target).get(1), 200);

        assertThat(run("tokens", "-o", "json", target).exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
    }

    private static ObjectNode export(Path directory) throws IOException {
        CommandOutput output = run("tokens", "-o", "json", directory);
        assertThat(output.exitCode()).as(output.err()).isZero();
        return (ObjectNode) Json.mapper().readTree(output.out());
    }

    private static boolean importInto(Path directory, ObjectNode... copies) throws IOException {
        String lines = Stream.of(copies).map(Json::text).collect(Collectors.joining("\n"));
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)));
        try {
            String result = run("tokens", "--import", "-o", "json", directory).out();
            return Json.mapper().readTree(result).get("preserved").asBoolean();
        } finally {
            System.setIn(original);
        }
    }
}
