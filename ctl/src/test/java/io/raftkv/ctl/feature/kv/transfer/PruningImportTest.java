package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code kv import --prune}, which makes a prefix match its source. A change that fits one batch is atomic. */
final class PruningImportTest {
    @TempDir
    private Path home;

    private Path tree;
    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InterceptedCluster(home);
        tree = Files.createDirectory(home.resolve("tree"));
        List.of("app/same", "app/old", "app/gone", "apple/x").forEach(key -> cluster.put(key, "1"));
        write("same", "1");
        write("old", "2");
        write("new", "3");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void write(String name, String content) throws IOException {
        writeFile(tree, name, content);
    }

    /** Builds the path from a URI, so that its name is UTF-8 in every locale. */
    static void writeFile(Path tree, String name, String content) throws IOException {
        String escaped = URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
        Path file = Path.of(URI.create(tree.toUri() + escaped));
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private CtlRun sync(String options) {
        return cluster.run("kv import --prune --prefix app/ --dir " + tree + " " + options);
    }

    private CtlRun syncFile(String content) {
        return cluster.setup().input(content).run("kv", "import", "-", "--prune", "--prefix", "app/", "--yes");
    }

    private static JsonNode json(CtlRun run) throws IOException {
        return Json.mapper().readTree(run.out());
    }

    @Test
    void shouldWriteOnlyTheDifferencesInOneBatchAndPrintTheUndo() {
        long revision = cluster.revisions().get("app/same");
        cluster.beforeFirstWrite(() -> cluster.fake.node(1).applied(1001)); // one entry after the fake's 1000

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines())
                .contains(
                        "created 1 new key: app/new",
                        "changed 1 existing key: app/old",
                        "deleted 1 old key: app/gone",
                        "  raftkvctl kv undo --prefix app/ --since-index 1001 --until-index 1001");
        assertThat(cluster.values()).isEqualTo(Map.of("app/same", "1", "app/old", "2", "app/new", "3", "apple/x", "1"));
        assertThat(cluster.revisions()).containsEntry("app/same", revision);
        assertThat(cluster.writes()).containsExactly("POST /batch");
    }

    @Test
    void shouldReportWhetherAnythingChangesWithAndWithoutDryRun() throws IOException {
        List<JsonNode> changed = new ArrayList<>();
        for (String options : List.of("--dry-run", "--yes", "--dry-run", "--no-input")) {
            changed.add(json(sync(options + " -o json")).get("changed"));
        }

        assertThat(changed).hasToString("[true, true, false, false]");
        assertThat(cluster.writes()).hasSize(1);
    }

    @Test
    void shouldShowThePlanAndTheDiffWithoutWriting() throws IOException {
        assertThat(sync("--dry-run --diff").out())
                .contains(
                        "-1\n+2\n",
                        "is atomic",
                        "create 1 new key: app/new",
                        "change 1 existing key: app/old",
                        "delete 1 old key: app/gone");
        assertThat(sync("--dry-run").out()).doesNotContain("+2");
        assertThat(json(sync("--dry-run --diff -o json")).get("diff")).hasSize(3);
        assertThat(sync("--no-input").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(cluster.writes()).isEmpty();
    }

    @Test
    void shouldRequireTheNameOfAProtectedContext() {
        cluster.protect();

        assertThat(sync("--yes").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(cluster.writes()).isEmpty();
        assertThat(sync("--confirm prod").code()).isEqualTo(ExitCode.OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"app/old", "app/new", "app/gone"})
    void shouldWriteNothingIfAKeyOfAnAtomicChangeChangesAfterThePlan(String key) {
        Map<String, String> expected = cluster.values();
        expected.put(key, "theirs");
        cluster.beforeFirstWrite(() -> cluster.put(key, "theirs"));

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.out()).contains("1 conflicting key: " + key);
        assertThat(cluster.values()).isEqualTo(expected);
    }

    @Test
    void shouldSkipOnlyTheConflictOfAChangeThatExceedsOneBatch() throws IOException {
        write("large", "x".repeat(1_000_000));
        cluster.beforeFirstWrite(() -> cluster.put("app/gone", "theirs"));

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("is not atomic");
        assertThat(run.out()).contains("1 conflicting key: app/gone");
        assertThat(cluster.values())
                .containsEntry("app/gone", "theirs")
                .containsEntry("app/old", "2")
                .containsKeys("app/new", "app/large");
    }

    @Test
    void shouldSplitAnAtomicChangeThatTheAgentRejectsOnlyIfAsked() throws IOException {
        Map<String, Long> before = cluster.revisions();
        cluster.beforeFirstWrite(() -> cluster.fake.node(1).failNext(ErrorCode.TOO_LARGE));
        assertThat(sync("--yes").err()).contains("cannot be atomic", "--accept-incomplete");
        assertThat(cluster.revisions()).isEqualTo(before);
        cluster.beforeFirstWrite(() -> cluster.fake.node(1).failNext(ErrorCode.TOO_LARGE));

        CtlRun run = sync("--yes -o json --accept-incomplete");

        assertThat(json(run).get("atomic")).hasToString("false");
        assertThat(cluster.values()).containsOnlyKeys("app/same", "app/old", "app/new", "apple/x");
    }

    @Test
    void shouldLeaveSessionKeysAndExcludedKeysAlone() throws IOException {
        cluster.put("app/lock.yaml", "me", new KeyTtl.OfSession("7"));
        cluster.put("app/held.yaml", "me", new KeyTtl.Held("7"));
        cluster.put("app/sub/stale.yaml", "1");
        write("db.yaml", "2");

        assertThat(sync("--yes --include *.yaml").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values())
                .containsOnlyKeys(
                        "app/same", "app/old", "app/gone", "apple/x", "app/lock.yaml", "app/held.yaml", "app/db.yaml");

        write("held.yaml", "other");
        assertThat(sync("--yes").code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(cluster.values()).containsEntry("app/held.yaml", "me");
    }

    @Test
    void shouldImportARealWorkingTree() throws IOException {
        for (String name : List.of(".git/config", "module/.git", "old~", ".old.swp", "#old#", ".DS_Store")) {
            write(name, "skipped");
        }
        write("my dir/größe 1", "a\r\nb\r\n");
        Files.createSymbolicLink(tree.resolve("my dir/link"), Path.of("../old"));
        Files.createSymbolicLink(tree.resolve(".#old"), Path.of("user@host.123"));

        assertThat(sync("--yes --include **").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values())
                .hasSize(6)
                .containsEntry("app/my dir/größe 1", "a\r\nb\r\n")
                .containsEntry("app/my dir/link", "2");
    }

    @ParameterizedTest
    @CsvSource({"../secret,is outside", ".git/config,is outside", "missing,does not exist", ".,is not a regular file"})
    void shouldRefuseALinkThatDoesNotLeadToAnImportedFile(String target, String cause) throws IOException {
        write("../secret", "secret");
        write(".git/config", "secret");
        Files.createSymbolicLink(tree.resolve("gone"), Path.of(target));

        assertRefused(sync("--yes"), "gone is a symbolic link to " + target + ", which " + cause);
    }

    @ParameterizedTest
    @CsvSource({
        "--prefix=,is missing or empty",
        "--prefix app,siblings",
        "--prefix app/ --include *.none,no file in",
        "--prefix app/ --include [,not a valid glob",
        "--prefix app/ --skip-existing,cannot be combined",
        "--prefix app/ --skip-leased,cannot be combined",
        "--prefix app/ --diff,needs --prune and --dry-run"
    })
    void shouldRefuseDangerousOptions(String options, String cause) {
        assertRefused(cluster.run("kv import --prune --yes --dir " + tree + " " + options), cause);
    }

    @Test
    void shouldRefuseAnEmptyOrInvalidSource() throws IOException {
        assertRefused(syncFile(""), "stdin has no keys");
        assertRefused(syncFile("key,value\n"), "stdin has no keys");
        assertRefused(syncFile("key,value\napp/a,1\napple/x,2\n"), "stdin:3: the key apple/x is outside");
        write("huge", "x".repeat(2 << 20));
        assertRefused(sync("--yes"), "limits.max_request_size");
    }

    @Test
    void shouldSyncAFileWithTtlsOnlyOnce() {
        String csv = "key,value,ttl_ms\r\napp/same,0,\r\napp/same,1,\r\napp/old,1,60000\r\n";

        assertThat(syncFile(csv).out()).contains("changed 1 existing key: app/old", "deleted 1 old key: app/gone");
        assertThat(cluster.fake.life("app/old")).isEqualTo(new KeyTtl.Timed(60_000));
        assertThat(syncFile(csv).out()).startsWith("nothing was written");
    }

    @Test
    void shouldNeverPruneWithAnExportThatWasCutShort() {
        String export = "{'kvs':[{'key':'YXBwL2E=','value':'MQ==','mod_revision':2}],'more':true,'count':3}";

        CtlRun run = cluster.setup()
                .input(export.replace('\'', '"'))
                .run("kv import --prune --prefix app/ --yes --accept-incomplete".split(" "));

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.writes()).isEmpty();
    }

    private void assertRefused(CtlRun run, String cause) {
        assertThat(run.err()).contains(cause);
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(cluster.writes()).isEmpty();
    }
}
