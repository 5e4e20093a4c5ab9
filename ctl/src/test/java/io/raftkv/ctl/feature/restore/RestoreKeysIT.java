package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Somebody deletes and damages some keys while others go on writing. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class RestoreKeysIT {
    @TempDir
    private Path home;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private KillableCtl program;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldRestoreOnlySelectedKeys() throws Exception {
        program = new KillableCtl(home, new Random());
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("context", "use", "playground");
        program.succeed("repo", "init", home.resolve("repository").toString(), "--name", "main");
        for (String key : List.of("app/gone", "app/changed", "app/same", "application", "other/gone")) {
            program.succeed("kv", "put", key, "before");
        }
        program.succeed("backup", "create", "--repo", "main");
        program.succeed("kv", "put", "app/late é", "after the backup");
        String then = Instant.now().toString();
        for (String key : List.of("app/gone", "app/late é", "other/gone")) {
            program.succeed("kv", "delete", key, "--yes");
        }
        program.succeed("kv", "put", "app/changed", "now");
        program.succeed("kv", "put", "app/new", "now");

        try (ContinuousWriter writer =
                ContinuousWriter.start(List.copyOf(program.agents().values()))) {
            CtlRun look = program.succeed("restore", "keys", "--prefix", "app/", "--to-time", then, "--dry-run");
            assertThat(look.out())
                    .contains("restore 2 deleted keys: app/gone, app/late é")
                    .contains("skipped without --overwrite: 1 changed key: app/changed")
                    .contains("skipped without --delete-new: 1 new key: app/new");
            assertThat(value("app/gone")).isEmpty();

            program.succeed("restore", "keys", "--prefix", "app/", "--to-time", then, "--yes");

            assertThat(value("app/gone")).isEqualTo("before");
            assertThat(value("app/late é")).isEqualTo("after the backup");
            assertThat(value("app/changed")).isEqualTo("now");
            assertThat(value("app/new")).isEqualTo("now");
            assertThat(value("other/gone")).isEmpty();

            JsonNode all = Json.mapper()
                    .readTree(program.succeed(
                                    "restore",
                                    "keys",
                                    "--prefix",
                                    "app/",
                                    "other/gone",
                                    "--to-time",
                                    then,
                                    "--overwrite",
                                    "--delete-new",
                                    "--yes",
                                    "-o",
                                    "json")
                            .out());
            assertThat(all.path("written").asInt()).as(all.toString()).isEqualTo(3);
            assertThat(value("app/changed")).isEqualTo("before");
            assertThat(value("app/new")).isEmpty();
            assertThat(value("other/gone")).isEqualTo("before");

            assertThat(program.succeed("restore", "keys", "--prefix", "app/", "--to-time", then, "--overwrite", "--yes")
                            .out())
                    .contains("nothing was written");
            assertThat(writer.failures()).isZero();
        }
        shouldUndoTheLastChangeFromKeyHistory();
        shouldUndoADeployAndKeepLaterWrites();
        shouldShowLargeValuesInKeyHistory();
        shouldLeaveEveryLockWithItsHolder();
        assertThat(program.ctl("restore", "keys", "--prefix", "app/", "--to-time", "365d ago", "--yes")
                        .code())
                .isEqualTo(ExitCode.NOT_COVERED);
        assertThat(program.ctl("restore", "keys", "--to-time", then, "--yes").code())
                .isEqualTo(ExitCode.USAGE);
        shouldPreserveFlagsAndHeldKeys();
        CtlRun acrossRestore = program.ctl("kv", "undo", "--prefix", "app/", "--since", then, "--yes");
        assertThat(acrossRestore.code()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(acrossRestore.err()).contains("restored or recovered");
    }

    /** The deploy and all later writes are only in the node's WAL. */
    private void shouldUndoADeployAndKeepLaterWrites() throws Exception {
        Map<String, String> expected = new TreeMap<>();
        Map<String, String> deploy = new TreeMap<>();
        IntStream.range(0, 50).forEach(i -> expected.put("cfg/" + i, "good"));
        IntStream.range(0, 55).forEach(i -> deploy.put("cfg/" + i, "bad"));
        putAll(expected);
        putAll(deploy);
        Instant burstEnd = Instant.now().plusMillis(1_100);
        assertThat(program.succeed("kv", "diff", "--prefix", "cfg/", "--since", "1h", "--values")
                        .out())
                .contains("+bad", "55 created, 0 changed, 0 deleted");
        Await.that("the burst ends", KillableCtl.STEP_MAX, () -> Instant.now().isAfter(burstEnd));
        Map<String, String> later = Map.of("cfg/7", "hotfix", "cfg/a", "good", "cfg/b", "good");
        putAll(later);
        expected.putAll(later);
        deploy.putAll(later);

        CtlRun undo = program.ctl(suggestedUndo(
                program.succeed("kv", "history", "--prefix", "cfg/").err()));

        assertThat(undo.code()).as(undo.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(undo.out()).contains("49 reverted, 0 restored, 5 deleted", "1 conflicting key: cfg/7");
        assertThat(values("cfg/")).isEqualTo(expected);

        call("PUT", "/keys/cfg/54");
        call("DELETE", "/keys/cfg/54");
        deploy.remove("cfg/54");
        assertThat(program.ctl(suggestedUndo(undo.out())).out())
                .contains("49 reverted, 4 restored, 0 deleted", "1 conflicting key: cfg/54");
        assertThat(values("cfg/")).isEqualTo(deploy);
    }

    private void shouldShowLargeValuesInKeyHistory() throws Exception {
        String large = "é".repeat(100_000);
        program.succeed("kv", "put", "large", large);
        CtlRun history = program.succeed("kv", "history", "large", "--values", "-o", "json");
        assertThat(Json.mapper().readTree(history.out()).findValuesAsText("value"))
                .containsExactly(large);
    }

    /** Returns the arguments of the first {@code kv undo} command in the output, followed by {@code --yes}. */
    private static String[] suggestedUndo(String output) {
        Matcher command = Pattern.compile("raftkvctl (kv undo .*)").matcher(output);
        assertThat(command.find()).as(output).isTrue();
        return Pattern.compile("'[^']*'|\\S+")
                .matcher(command.group(1) + " --yes")
                .results()
                .map(word -> word.group().replace("'", ""))
                .toArray(String[]::new);
    }

    /** Writes one batch, so that a slow machine cannot split the burst. */
    private void putAll(Map<String, String> values) throws Exception {
        Context context = Context.of("playground", List.copyOf(program.agents().values()));
        try (AgentClient client = AgentClient.of(context, Optional.empty(), KillableCtl.STEP_MAX)) {
            client.batch(Json.bytes(Map.of(
                    "operations",
                    values.entrySet().stream()
                            .map(each -> Map.of("op", "put", "key", each.getKey(), "value", each.getValue()))
                            .toList())));
        }
    }

    private Map<String, String> values(String prefix) throws Exception {
        Map<String, String> values = new TreeMap<>();
        Json.mapper()
                .readTree(call("GET", "/keys?values=true&limit=100&prefix=" + prefix))
                .path("keys")
                .forEach(key ->
                        values.put(key.path("key").asText(), key.path("value").asText()));
        return values;
    }

    /** The incremental backup has the Consul API's data only in its WAL. The lock's session has no TTL. */
    private void shouldPreserveFlagsAndHeldKeys() throws Exception {
        call("PUT", "/admin/consul");
        String session = Json.mapper()
                .readTree(call("PUT", "/v1/session/create"))
                .path("ID")
                .asText();
        call("PUT", "/v1/kv/vault/lock?flags=3304740253564472344&acquire=" + session);
        call("PUT", "/keys/vault/data?flags=18446744073709551615");
        String original = call("GET", "/v1/kv/vault/?recurse");
        assertThat(described("vault/lock").fieldNames())
                .toIterable()
                .contains("holder", "flags")
                .doesNotContain("session", "expires_in_ms");
        String export = home.resolve("vault.ndjson").toString();
        program.succeed("kv", "export", "--prefix", "vault/", export);
        program.succeed("backup", "create", "--repo", "main", "--incremental");

        call("DELETE", "/v1/kv/vault/?recurse");
        program.succeed("kv", "import", export);
        assertFlagsWithoutHolder();

        call("DELETE", "/v1/kv/vault/lock");
        call("PUT", "/v1/kv/vault/data?flags=1");
        program.succeed("restore", "keys", "--prefix", "vault/", "--backup", "latest", "--overwrite", "--yes");
        assertFlagsWithoutHolder();

        long lostIndex = prefixIndex();
        assertThat(program.succeed("restore", "run", "latest", "--yes").out()).contains("restored lock  vault/lock");
        assertThat(call("GET", "/v1/kv/vault/?recurse")).isEqualTo(original).contains(session);
        assertThat(prefixIndex()).isGreaterThan(lostIndex);
        call("PUT", "/v1/session/destroy/" + session);
        assertFlagsWithoutHolder();
    }

    private void assertFlagsWithoutHolder() throws Exception {
        JsonNode entries = Json.mapper().readTree(call("GET", "/v1/kv/vault/?recurse"));
        assertThat(entries.findValuesAsText("Flags")).containsExactly("18446744073709551615", "3304740253564472344");
        assertThat(entries.findValues("Session")).isEmpty();
    }

    private long prefixIndex() throws Exception {
        return send("GET", "/v1/kv/vault/?recurse")
                .headers()
                .firstValueAsLong("X-Consul-Index")
                .orElseThrow();
    }

    /** Whoever does not know when a key was deleted asks for its history, and pastes what that names at its end. */
    private void shouldUndoTheLastChangeFromKeyHistory() throws Exception {
        program.succeed("kv", "delete", "app/late é", "--yes");

        CtlRun history = program.succeed("kv", "history", "app/late é", "--values");

        assertThat(history.outLines())
                .as(history.out())
                .hasSize(5)
                .satisfies(
                        lines -> assertThat(lines.get(1)).contains("put", "after the backup"),
                        lines -> assertThat(lines.get(2)).contains("deleted"),
                        lines -> assertThat(lines.get(3)).contains("put", "after the backup"),
                        lines -> assertThat(lines.get(4)).contains("deleted"));
        assertThat(history.err()).contains("raftkvctl kv undo 'app/late é' --since-index ");
        program.succeed("backup", "create", "--repo", "main", "--incremental");
        program.succeed(suggestedUndo(history.err()));
        assertThat(value("app/late é")).isEqualTo("after the backup");

        program.succeed("playground", "kill", "node1");
        CtlRun backupsOnly = program.ctl("kv", "history", "--prefix", "app/l", "-o", "json");
        assertThat(backupsOnly.code()).isEqualTo(ExitCode.PARTIAL);
        JsonNode reported = Json.mapper().readTree(backupsOnly.out());
        assertThat(reported.path("changes").findValuesAsText("change"))
                .containsExactly("put", "deleted", "put", "deleted");
        JsonNode gap = reported.path("gaps").get(reported.path("gaps").size() - 1);
        assertThat(gap.path("to")).isEqualTo(reported.path("until"));
        assertThat(gap.path("reason").asText()).contains("no node is reachable");
        program.succeed("playground", "start", "node1");
    }

    /** One lock is held all the time, one is given up after the backup, and one is taken after it. */
    private void shouldLeaveEveryLockWithItsHolder() throws Exception {
        String holder = openSession();
        String leaving = openSession();
        call("PUT", "/keys/run/held?session=" + holder);
        call("PUT", "/keys/run/released?session=" + leaving);
        program.succeed("kv", "put", "run/cached", "v", "--ttl", "1h");
        program.succeed("backup", "create", "--repo", "main");
        call("DELETE", "/sessions?session=" + leaving);
        call("PUT", "/keys/run/taken?session=" + holder);
        program.succeed("kv", "delete", "run/cached");
        program.succeed("kv", "put", "run/new", "v");
        List<JsonNode> locks = List.of(described("run/held"), described("run/taken"));

        program.succeed("backup", "drill", "--repo", "main");
        CtlRun restored = program.succeed(
                "restore", "keys", "--prefix", "run/", "--backup", "latest", "--overwrite", "--delete-new", "--yes");

        assertThat(restored.out()).contains("3 session keys are skipped: run/held, run/released, run/taken");
        assertThat(program.succeed("kv", "list", "run/", "-o", "name").outLines())
                .containsExactly("run/cached", "run/held", "run/taken");
        assertThat(List.of(described("run/held"), described("run/taken")))
                .isEqualTo(locks)
                .allSatisfy(lock -> assertThat(lock.path("session").asText()).isEqualTo(holder));
        assertThat(described("run/cached").path("expires_in_ms").asLong()).isBetween(3_000_000L, 3_610_000L);
        assertThat(program.succeed("restore", "plan", "latest").out()).contains("may be granted to a second holder");
    }

    private String openSession() throws Exception {
        return Json.mapper()
                .readTree(call("POST", "/sessions?ttl=10m"))
                .path("session")
                .asText();
    }

    private String call(String method, String target) throws Exception {
        return send(method, target).body();
    }

    private HttpResponse<String> send(String method, String target) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(program.agents().get("node1") + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(KillableCtl.STEP_MAX)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response;
    }

    private JsonNode described(String key) throws Exception {
        return Json.mapper()
                .readTree(program.succeed("kv", "get", key, "-o", "json").out());
    }

    private String value(String key) {
        CtlRun run = program.ctl("kv", "get", key);
        return run.code() == ExitCode.OK ? run.out().strip() : "";
    }
}
