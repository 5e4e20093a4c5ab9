package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.node.RequestLimits;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import io.raftkv.ctl.testing.InterceptedCluster.Fate;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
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

    private CtlRun syncFile(String content) throws IOException {
        Path file = Files.writeString(home.resolve("source"), content);
        return cluster.run("kv import --prune --prefix app/ --yes " + file);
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
        "--prefix app/ --exit-code,needs --prune and --dry-run",
        "--prefix app/ --max-delete -1,must not be negative",
        "--prefix app/ --diff,needs --prune and --dry-run"
    })
    void shouldRefuseDangerousOptions(String options, String cause) {
        assertRefused(cluster.run("kv import --prune --yes --dir " + tree + " " + options), cause);
    }

    @Test
    void shouldRefuseAnEmptyOrInvalidSource() throws IOException {
        assertRefused(syncFile(""), "source has no keys");
        assertRefused(syncFile("key,value\n"), "source has no keys");
        assertRefused(syncFile("key,value\napp/a,1\napple/x,2\n"), "source:3: the key apple/x is outside");
        write("huge", "x".repeat(2 << 20));
        assertRefused(sync("--yes"), "limits.max_request_size");
    }

    @Test
    void shouldSyncAFileWithTtlsOnlyOnce() throws IOException {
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

    @ParameterizedTest
    @ValueSource(
            strings = {"key,value\napp/a,1\n", "{'key':'app/a','value':'1'}\n", "[{'key':'app/a','value':'1'}]\n[]"})
    void shouldRefuseLineFormatsFromAPipe(String input) throws IOException {
        String content = input.replace('\'', '"');

        CtlRun run = cluster.setup().input(content).run("kv import --prune --prefix app/ --yes".split(" "));

        assertRefused(run, ExitCode.REFUSED, "stdin is a pipe");
        assertThat(syncFile(content).code()).isEqualTo(ExitCode.OK);
    }

    @ParameterizedTest
    @CsvSource({
        "10,0,,OK",
        "11,0,,REFUSED",
        "11,9,,OK",
        "12,9,,REFUSED",
        "12,9,--max-delete 12,OK",
        "1,9,--max-delete 0,REFUSED"
    })
    void shouldLimitDeletionsAlsoInAPreview(int deleted, int moreKept, String option, ExitCode code)
            throws IOException {
        for (int i = 1; i < deleted; i++) {
            cluster.put("app/gone" + i, "1");
        }
        for (int i = 0; i < moreKept; i++) {
            cluster.put("app/kept" + i, "1");
            write("kept" + i, "1");
        }
        cluster.put("app/unselected", "1");
        String options = " --exclude unselected " + (option == null ? "" : option);

        assertThat(sync("--dry-run" + options).code()).isEqualTo(code);
        assertThat(sync("--yes" + options).code()).isEqualTo(code);
        assertThat(cluster.writes()).hasSize(code == ExitCode.OK ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0GITCRYPT\0nonce", "version https://git-lfs.github.com/spec/v1\noid sha256:00\n"})
    void shouldRefuseAPlaceholderUnlessItIsExcluded(String content) throws IOException {
        write("secret.bin", content);

        assertRefused(sync("--yes"), ExitCode.REFUSED, "secret.bin is");
        assertRefused(cluster.run("kv import --dir " + tree), ExitCode.REFUSED, "secret.bin is");
        assertThat(sync("--yes --exclude *.bin").code()).isEqualTo(ExitCode.OK);
    }

    @ParameterizedTest
    @CsvSource({".gitmodules,shared", "../.gitmodules,tree/shared"})
    void shouldRefuseASubmoduleThatIsNotCheckedOut(String file, String path) throws IOException {
        write(file, "[submodule \"s\"]\r\n\tpath = " + path + "\r\n\turl = ../s\r\n");
        assertRefused(sync("--yes"), ExitCode.REFUSED, "shared is a submodule");
        write("shared/.git", "gitdir: ../.git/modules/s");
        assertRefused(sync("--yes"), ExitCode.REFUSED, "shared is a submodule");
        assertThat(sync("--dry-run --exclude shared").code()).isEqualTo(ExitCode.OK);

        write("shared/a", "1");
        assertThat(sync("--yes").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldKeepFolderKeysAndTheKeysOfSkippedFiles() throws IOException {
        for (String name : List.of("desktop.ini", "docs/deep/a", "sub/README.md")) {
            write(name, "file");
        }
        List<String> kept = List.of("app/", "app/db/", "app/desktop.ini", "app/docs/deep/a", "app/docs/b", "app/x.md");
        kept.forEach(key -> cluster.put(key, ""));

        assertThat(sync("--yes --exclude docs/ --exclude *.md").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).doesNotContainKeys("app/gone", "app/sub/README.md");
        kept.forEach(key -> assertThat(cluster.values()).containsEntry(key, ""));
    }

    @Test
    void shouldSkipGitMetadataWithoutPrune() throws IOException {
        write(".git/config", "password");

        assertThat(cluster.run("kv import --include ** --dir " + tree).code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).containsKey("new").doesNotContainValue("password");
    }

    @ParameterizedTest
    @CsvSource({
        "**/*.yaml,a.yaml d/a.yaml d/e/b.yaml",
        "d/**/a.yaml,d/a.yaml",
        "d/,d/a.yaml d/e/b.yaml",
        "./d/*,d/a.yaml",
        "./a.yaml,a.yaml",
        "/a.yaml,a.yaml"
    })
    void shouldMatchGlobsAsGitDoes(String glob, String expected) throws IOException {
        for (String name : List.of("a.yaml", "d/a.yaml", "d/e/b.yaml")) {
            write(name, "1");
        }

        assertRefused(cluster.run("kv import --include x" + glob + " --dir " + tree), "no file in");
        cluster.run("kv import --include " + glob + " --dir " + tree);

        assertThat(cluster.values().keySet())
                .filteredOn(key -> !key.startsWith("app"))
                .containsExactly(expected.split(" "));
    }

    @Test
    void shouldImportOnlyTheVisibleFilesOfAConfigMap() throws IOException {
        tree = Files.createDirectory(home.resolve("volume"));
        String version = "..2027_01_08_10_00_00.123456789";
        write(version + "/a", "1");
        write(version + "/d/b", "2");
        Files.createSymbolicLink(tree.resolve("..data"), Path.of(version));
        Files.createSymbolicLink(tree.resolve("a"), Path.of("..data/a"));
        Files.createSymbolicLink(tree.resolve("d"), Path.of("..data/d"));

        assertThat(sync("--yes").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).isEqualTo(Map.of("app/a", "1", "app/d/b", "2", "apple/x", "1"));
    }

    @Test
    void shouldReportAKeyThatAnotherClientAddsDuringTheSync() {
        cluster.beforeFirstWrite(() -> cluster.put("app/theirs", "1"));

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.out()).contains("1 differing key: app/theirs", "kv undo");
    }

    @ParameterizedTest
    @CsvSource({"REQUEST_LOST,0", "RESPONSE_LOST,0", "REQUEST_LOST,250", "RESPONSE_LOST,250"})
    void shouldContinueAfterAWriteWithAnUnknownOutcome(Fate fate, int moreFiles) throws IOException {
        for (int i = 0; i < moreFiles; i++) {
            write("file" + i, "1");
        }
        AtomicInteger writes = new AtomicInteger();
        cluster.intercept(
                request -> !request.startsWith("GET") && writes.getAndIncrement() % 2 == 0 ? fate : Fate.SERVED);

        CtlRun run = sync("--yes -o json");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(json(run).get("written").asInt()).isEqualTo(3 + moreFiles);
        assertThat(cluster.values()).hasSize(4 + moreFiles);
    }

    @Test
    void shouldNotClaimThatNothingWasWrittenAfterALostResponse() {
        cluster.intercept(request -> {
            if (request.startsWith("GET")) {
                return Fate.SERVED;
            }
            if (cluster.fake.value("app/new") == null) {
                return Fate.RESPONSE_LOST;
            }
            cluster.put("app/new", "theirs");
            return Fate.SERVED;
        });

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err()).contains("raftkvctl kv undo --prefix app/");
    }

    @Test
    void shouldPrintTheUndoOfASyncThatStops() throws IOException {
        write("large", "x".repeat(1_000_000));
        cluster.intercept(request -> cluster.fake.value("app/large") == null ? Fate.SERVED : Fate.KILLED_BEFORE);

        CtlRun run = sync("--yes");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("raftkvctl kv undo --prefix app/");
    }

    @Test
    void shouldCheckSizesWithoutTheAdminRole() throws IOException {
        cluster.fake.records().caller("ci", Role.MONITOR);
        write("large", "x".repeat(1_100_000));

        assertRefused(sync("--dry-run"), "limits.max_request_size is 1048576");
        cluster.fake.node(1).limits(new RequestLimits(4096, 2 << 20));
        assertThat(sync("--dry-run").code()).isEqualTo(ExitCode.OK);
        cluster.fake.node(1).limits(null);
        assertRefused(sync("--yes"), ExitCode.REFUSED, "--accept-incomplete");
        assertThat(sync("--dry-run --accept-incomplete").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.fake.node(1).requests()).doesNotContain("GET /admin/config");
    }

    @Test
    void shouldReportDriftAndLockedKeysInThePreviewsExitCode() {
        assertThat(sync("--dry-run --exit-code").code()).isEqualTo(ExitCode.DIFFERENT);
        sync("--yes");
        assertThat(sync("--dry-run --exit-code").code()).isEqualTo(ExitCode.OK);

        cluster.put("app/same", "locked", new KeyTtl.Held("7"));
        assertThat(sync("--dry-run").code()).isEqualTo(sync("--yes").code()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void shouldNameTheClusterAndCountUnchangedKeysOnce() {
        CtlRun run = sync("--yes");

        assertThat(run.err() + run.out())
                .contains("prune app/ in " + cluster.url())
                .containsOnlyOnce("already up to date");
    }

    @Test
    void shouldShowTheProtectionInThePreviewOfAPlainImport() {
        cluster.protect();

        assertThat(cluster.run("kv import --dry-run --dir " + tree).out()).contains("PROTECTED: ");
    }

    private void assertRefused(CtlRun run, String cause) {
        assertRefused(run, ExitCode.USAGE, cause);
    }

    private void assertRefused(CtlRun run, ExitCode code, String cause) {
        assertThat(run.err()).contains(cause);
        assertThat(run.code()).isEqualTo(code);
        assertThat(cluster.writes()).isEmpty();
    }
}
