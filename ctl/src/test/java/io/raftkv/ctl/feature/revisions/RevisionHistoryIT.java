package io.raftkv.ctl.feature.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.command.FormatVersions;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.it.cluster.Http;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Uses the revision history on three real nodes. The tests share one cluster, and each has its own keys. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class RevisionHistoryIT {
    private static final String FALLBACK = "instead of the revision history";

    @TempDir
    private static Path home;

    private static KillableCtl program;

    @BeforeAll
    static void enableHistory() throws IOException {
        program = new KillableCtl(home, new Random(0));
        run("playground start");
        run("context use playground");
        for (String command : List.of("kv get a --revision 1", "kv list --consistent", "kv watch a --previous")) {
            assertThat(runRefused(command)).contains("raftkvctl revisions enable");
        }
        assertThat(run("revisions enable --dry-run").out()).contains("NO ROLLBACK", "secrets", "CreateIndex");
        assertThat(run("revisions enable --dry-run --max-size 1024GiB").out())
                .contains("more disk space on each node", "LOW DISK SPACE: node1");
        assertThat(run("compact --dry-run").out()).doesNotContain("revision history");
        run("revisions enable --max-age 2h --yes");
        assertThat(json("revisions enable --max-size 64MiB --yes")
                        .path("max_age_ms")
                        .asLong())
                .isEqualTo(Duration.ofHours(2).toMillis());
        assertThat(run("revisions enable").err()).contains("nothing to change");
    }

    @AfterAll
    static void stop() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldReadOneRevisionFromEveryNodeWhileKeysChange() throws IOException {
        put("page/a", "old");
        put("page/b", "old");
        long revision = put("page/c", "old");
        String before = run("kv list page/ --values --consistent -o json").out();
        List<String> listed = new ArrayList<>();
        String position = "pin_revision=true";

        for (String url : program.agents().values()) {
            JsonNode page = Http.send("GET", url + "/keys?prefix=page/&values=true&limit=1&" + position, null)
                    .json();
            listed.add(page.at("/keys/0/key").asText() + "="
                    + page.at("/keys/0/value").asText());
            position = "cursor=" + page.path("next_cursor").asText();
            run("kv delete page/b");
            put("page/bb", "new");
            put("page/c", "new");
        }

        assertThat(listed).containsExactly("page/a=old", "page/b=old", "page/c=old");
        assertThat(run("kv list page/ --values -o json --revision " + revision).out())
                .isEqualTo(before);
        assertThat(run("kv get page/b --revision " + revision).out()).isEqualTo("old");
    }

    @Test
    void shouldUndoWithoutARepositoryOrALocalAgent() throws IOException {
        for (String key : List.of("changed", "deleted", "conflict", "recreated")) {
            put("undo/" + key, "good");
        }
        String since = "--prefix undo/ --since " + Instant.now().plusMillis(1);
        long first = currentIndex() + 1;
        put("undo/changed", "bad");
        put("undo/conflict", "bad");
        put("undo/created", "bad");
        run("kv delete undo/deleted");
        run("kv delete undo/recreated");
        String until = " --until-index " + currentIndex();
        put("undo/conflict", "later");
        put("undo/recreated", "later");
        run("kv delete undo/recreated");
        String diff = "kv diff --values -o json --prefix undo/ --since-index " + first + until;
        String fromHistory = runWithoutLocalAgent(diff).out();

        CtlRun undo = runWithoutLocalAgent("kv undo --yes " + since + until);

        assertThat(undo.code()).as(undo.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(undo.out()).contains("1 reverted, 1 restored, 1 deleted", "undo/conflict", "undo/recreated");
        assertThat(json("kv list undo/ --values").path("keys"))
                .extracting(key ->
                        key.path("key").asText() + "=" + key.path("value").asText())
                .containsExactly("undo/changed=good", "undo/conflict=later", "undo/deleted=good");
        // Raising the revision empties the history, but keeps the WALs.
        run("revisions enable --yes --revision-above " + (put("other", "1") + 1000));
        CtlRun fromLog = run(diff);
        assertThat(fromLog.err()).contains(FALLBACK);
        assertThat(fromLog.out()).isEqualTo(fromHistory);
    }

    @Test
    void shouldShowOneKeysHistoryAsTheLogDoesButWithoutALocalAgent() throws Exception {
        String since = " --values -o json --since " + Instant.now();
        put("story", "first");
        put("story/neighbor", "other");
        run("kv delete story");
        run("kv put story expiring --ttl 1s");
        Await.that(
                "the key expires",
                Duration.ofMinutes(1),
                () -> program.ctl("kv", "get", "story").code() == ExitCode.NOT_FOUND);
        put("story", "good");
        put("story", "bad");

        CtlRun fast = runWithoutLocalAgent("kv history story" + since);

        assertThat(fast.code()).as(fast.err()).isEqualTo(ExitCode.OK);
        JsonNode changes = Json.mapper().readTree(fast.out()).path("changes");
        assertThat(changes).hasSize(6);
        assertThat(changes.findValuesAsText("cause")).containsExactly("expired");
        assertThat(changes)
                .containsExactlyElementsOf(Iterables.filter(
                        Json.mapper()
                                .readTree(
                                        run("kv history --prefix story" + since).out())
                                .path("changes"),
                        change -> change.path("key").asText().equals("story")));

        CtlRun lastDay = runWithoutLocalAgent("kv history story --limit 1 --values");
        assertThat(lastDay.out()).contains("bad").doesNotContain("good");
        String undo = lastDay.err().replaceFirst("(?s).*raftkvctl (kv undo [^\\n]*).*", "$1");
        assertThat(runWithoutLocalAgent(undo + " --yes").code()).isEqualTo(ExitCode.OK);
        assertThat(run("kv get story").out()).isEqualTo("good");
        assertThat(runWithoutLocalAgent("kv history story").out()).contains("gap: ", "--since 1d");
    }

    @Test
    void shouldFallBackToTheLogForAKeyWithATtl() throws IOException {
        run("kv put timed value --ttl 1h");
        String period = " timed --since-index " + (currentIndex() + 1);
        run("kv delete timed");

        assertThat(runWithoutLocalAgent("kv diff" + period).err()).contains(FALLBACK, "remaining TTL of timed");
        assertThat(runWithoutLocalAgent("kv undo --yes" + period).err()).contains(FALLBACK, "remaining TTL of timed");
        assertThat(program.ctl("kv", "get", "timed").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldPurgeASecretOnAFollowerAndResumeAWatchAfterItsRestart() throws IOException {
        String secret = "q7Zp1xLw9VbN3kTr";
        String follower = json("status").path("leader").asText().equals("node3") ? "node2" : "node3";
        String onFollower = " --endpoints " + program.agents().get(follower);
        String oldRead = "kv get password --revision " + put("password", secret);
        run("kv delete password");
        assertThat(run(oldRead + onFollower).out()).isEqualTo(secret);
        run("snapshot create --node " + follower);
        assertThat(filesWith(follower, secret)).anyMatch(file -> file.endsWith(".sst"));

        assertThat(run("compact --yes --node " + follower).err()).contains("revision history is emptied");

        assertThat(filesWith(follower, secret)).isEmpty();
        assertThat(runRefused(oldRead)).contains("has been compacted");
        assertThat(run("timeline").out()).contains("erased on all nodes: " + follower + " was compacted");
        String watch = "kv watch watched --once" + onFollower + " --after ";
        long first = put("watched", "first");
        put("watched", "second");
        // A watch omits previous values above 64 KiB.
        long limit = put("watched", "y".repeat(64 << 10));
        long large = put("watched", "x".repeat((64 << 10) + 1));
        run("kv delete watched");
        // After a restart, the watch buffer begins at the snapshot.
        run("kv list watched" + onFollower);
        run("snapshot create --node " + follower);
        run("playground kill " + follower);
        run("playground start " + follower);

        assertThat(run(watch + first).out()).contains("second").doesNotContain("first");
        assertThat(run(watch + first + " --previous").out()).contains("second  (was first)");
        assertThat(run(watch + limit + " --previous").out()).contains("(was yyy");
        assertThat(run(watch + large + " --previous").out()).contains("delete", "previous value is too large");
    }

    @Test
    @Tag("release-processes")
    void shouldReproduceTheHashFromABackupAndCompactRevisionsInARestore() throws IOException {
        long old = put("restored", "old");

        long saved = put("restored", "saved");
        Path archive = home.resolve("backup.tar.gz");
        run("backup create " + archive);
        JsonNode manifest = jsonFile(archive, "/MANIFEST.json");

        run("backup verify " + archive);
        assertThat(jsonFile(archive, "/snapshot-\\d+/MANIFEST.json")
                        .required("format_version")
                        .asInt())
                .isEqualTo(FormatVersions.HISTORY);
        assertThat(json("backup drill " + archive).findValue("state_hash").asText())
                .isEqualTo(manifest.required("state_hash").asText());
        put("restored", "lost");
        run("restore run " + archive + " --yes --confirm playground");

        assertThat(run("kv get restored").out()).isEqualTo("saved");
        assertThat(runRefused("kv get restored --revision " + saved)).contains("has been compacted");
        assertThat(runRefused("kv watch restored --once --after " + old)).contains("no longer");
        assertThat(run("kv get restored --revision " + (put("restored", "new") - 1))
                        .out())
                .isEqualTo("saved");
    }

    /** One transaction that replaces more than 16 MiB erases the revision history. The 21 bulk values exceed that. */
    @Test
    @Tag("weekly-processes")
    void shouldKeepTheHistoryThroughBulkChangesButReportAnOversizedTransaction() throws IOException {
        run("revisions enable --max-size 1GiB --yes");
        run("consul enable --yes");
        String follower =
                program.agents().get(json("status").path("leader").asText().equals("node3") ? "node2" : "node3");
        String oldRead = "kv get bystander --revision " + put("bystander", "old");
        Path export = home.resolve("bulk.ndjson");
        putBulk(follower, 1);
        run("kv export --prefix bulk/ " + export);

        for (String command : List.of(
                "kv undo --yes --prefix bulk/ --since-index " + (currentIndex() + 1),
                "kv import --yes " + export,
                "kv delete --yes --prefix bulk/")) {
            putBulk(follower, 900_000);
            run(command + " --endpoints " + follower);
            assertThat(run("kv list bulk/ --values -o json").out().length())
                    .as(command)
                    .isLessThan(10_000);
            assertThat(run(oldRead).out()).as(command).isEqualTo("old");
        }
        putBulk(follower, 900_000);
        assertThat(Http.send("DELETE", follower + "/v1/kv/bulk/?recurse", null).text())
                .contains("true");
        assertThat(json("kv list bulk/").path("keys")).isEmpty();
        assertThat(run(oldRead).out()).isEqualTo("old");

        putBulk(follower, 900_000);
        byte[] deleteTree = Json.bytes(List.of(Map.of("KV", Map.of("Verb", "delete-tree", "Key", "bulk/"))));
        assertThat(Http.send("PUT", follower + "/v1/txn", deleteTree).status()).isEqualTo(200);
        assertThat(runRefused(oldRead)).contains("has been compacted");
        assertThat(run("timeline").out()).contains("erased on all nodes: one transaction");
    }

    private static void putBulk(String url, int valueBytes) throws IOException {
        byte[] value = "x".repeat(valueBytes).getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < 21; i++) {
            assertThat(Http.send("PUT", url + "/keys/bulk/" + i, value).status())
                    .isEqualTo(201);
        }
    }

    /** Returns the first file whose name ends with a pattern. */
    private static JsonNode jsonFile(Path archive, String name) throws IOException {
        try (InputStream tar = new GZIPInputStream(Files.newInputStream(archive))) {
            // In a tar header, a zero byte ends the name, and there is no brace.
            String text = new String(tar.readAllBytes(), StandardCharsets.ISO_8859_1).split(name + "\0", 2)[1];
            return Json.mapper()
                    .reader()
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text.substring(text.indexOf('{')));
        }
    }

    private static List<String> filesWith(String node, String text) throws IOException {
        return LiveFiles.containing(home.resolve(".local/state/raftkvctl/playgrounds/playground/" + node), text);
    }

    private static long currentIndex() throws IOException {

        String url = program.agents().get("node1");
        assertThat(Http.send("GET", url + "/keys?limit=1", null).status())
                .as("read barrier")
                .isEqualTo(200);
        return Http.send("GET", url + "/admin/hash", null)
                .json()
                .required("index")
                .asLong();
    }

    private static long put(String key, String value) throws IOException {
        return Json.mapper()
                .readTree(program.succeed("kv", "put", key, value, "-o", "json").out())
                .required("revision")
                .asLong();
    }

    private static CtlRun runWithoutLocalAgent(String line) {
        return new KillableCtl(home, new Random(0), home.resolve("absent")).ctl(line.split(" "));
    }

    private static String runRefused(String line) {
        CtlRun refused = program.ctl(line.split(" "));
        assertThat(refused.code()).as("%s: %s", line, refused.err()).isEqualTo(ExitCode.REFUSED);
        return refused.err();
    }

    private static JsonNode json(String line) throws IOException {
        return Json.mapper().readTree(run(line + " -o json").out());
    }

    private static CtlRun run(String line) {
        return program.succeed(line.split(" "));
    }
}
