package io.raftkv.ctl.feature.restore.keys;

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

/** Tests restoring selected keys after they were deleted or overwritten, while another client continues to write. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class RestoreKeysIT {
    @TempDir
    private Path home;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private KillableCtl cli;

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldRestoreAndUndoSelectedKeysWithoutAffectingOtherKeysOrLocks() throws Exception {
        cli = new KillableCtl(home, new Random());
        cli.succeed("playground", "start", "--nodes", "1");
        cli.succeed("context", "use", "playground");
        cli.succeed("repo", "init", home.resolve("repository").toString(), "--name", "main");
        for (String key : List.of("app/gone", "app/changed", "app/same", "application", "other/gone")) {
            cli.succeed("kv", "put", key, "before");
        }
        cli.succeed("backup", "create", "--repo", "main");
        cli.succeed("kv", "put", "app/late é", "after the backup");
        String restoreTime = Instant.now().toString();
        for (String key : List.of("app/gone", "app/late é", "other/gone")) {
            cli.succeed("kv", "delete", key, "--yes");
        }
        cli.succeed("kv", "put", "app/changed", "now");
        cli.succeed("kv", "put", "app/new", "now");

        try (ContinuousWriter writer =
                ContinuousWriter.start(List.copyOf(cli.agents().values()))) {
            CtlRun dryRun = cli.succeed("restore", "keys", "--prefix", "app/", "--to-time", restoreTime, "--dry-run");
            assertThat(dryRun.out())
                    .contains("restore 2 deleted keys: app/gone, app/late é")
                    .contains("skipped without --overwrite: 1 changed key: app/changed")
                    .contains("skipped without --delete-new: 1 new key: app/new");
            assertThat(value("app/gone")).isEmpty();

            cli.succeed("restore", "keys", "--prefix", "app/", "--to-time", restoreTime, "--yes");

            assertThat(value("app/gone")).isEqualTo("before");
            assertThat(value("app/late é")).isEqualTo("after the backup");
            assertThat(value("app/changed")).isEqualTo("now");
            assertThat(value("app/new")).isEqualTo("now");
            assertThat(value("other/gone")).isEmpty();

            JsonNode all = Json.mapper()
                    .readTree(cli.succeed(
                                    "restore",
                                    "keys",
                                    "--prefix",
                                    "app/",
                                    "other/gone",
                                    "--to-time",
                                    restoreTime,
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

            assertThat(cli.succeed(
                                    "restore",
                                    "keys",
                                    "--prefix",
                                    "app/",
                                    "--to-time",
                                    restoreTime,
                                    "--overwrite",
                                    "--yes")
                            .out())
                    .contains("nothing was written");
            assertThat(writer.failures()).isZero();
        }
        verifyUndoOfLastChangeFromKeyHistory();
        verifyUndoOfDeployKeepsLaterWrites();
        verifyKeyHistoryShowsLargeValues();
        verifyLocksKeepTheirHolders();
        assertThat(cli.ctl("restore", "keys", "--prefix", "app/", "--to-time", "365d ago", "--yes")
                        .code())
                .isEqualTo(ExitCode.NOT_COVERED);
        assertThat(cli.ctl("restore", "keys", "--to-time", restoreTime, "--yes").code())
                .isEqualTo(ExitCode.USAGE);
        verifyFlagsAndHeldKeysArePreserved();
        CtlRun acrossRestore = cli.ctl("kv", "undo", "--prefix", "app/", "--since", restoreTime, "--yes");
        assertThat(acrossRestore.code()).isEqualTo(ExitCode.NOT_COVERED);
        assertThat(acrossRestore.err()).contains("restored or recovered");
    }

    /** The deploy and all later writes are only in the node's WAL. */
    private void verifyUndoOfDeployKeepsLaterWrites() throws Exception {
        Map<String, String> expected = new TreeMap<>();
        Map<String, String> deploy = new TreeMap<>();
        IntStream.range(0, 50).forEach(i -> expected.put("cfg/" + i, "good"));
        IntStream.range(0, 55).forEach(i -> deploy.put("cfg/" + i, "bad"));
        putAll(expected);
        putAll(deploy);
        Instant burstEnd = Instant.now().plusMillis(1_100);
        assertThat(cli.succeed("kv", "diff", "--prefix", "cfg/", "--since", "1h", "--values")
                        .out())
                .contains("+bad", "55 created, 0 changed, 0 deleted");
        Await.that("the burst ends", KillableCtl.STEP_MAX, () -> Instant.now().isAfter(burstEnd));
        Map<String, String> later = Map.of("cfg/7", "hotfix", "cfg/a", "good", "cfg/b", "good");
        putAll(later);
        expected.putAll(later);
        deploy.putAll(later);

        CtlRun undo = cli.ctl(
                suggestedUndo(cli.succeed("kv", "history", "--prefix", "cfg/").err()));

        assertThat(undo.code()).as(undo.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(undo.out()).contains("49 reverted, 0 restored, 5 deleted", "1 conflicting key: cfg/7");
        assertThat(values("cfg/")).isEqualTo(expected);

        call("PUT", "/keys/cfg/54");
        call("DELETE", "/keys/cfg/54");
        deploy.remove("cfg/54");
        assertThat(cli.ctl(suggestedUndo(undo.out())).out())
                .contains("49 reverted, 4 restored, 0 deleted", "1 conflicting key: cfg/54");
        assertThat(values("cfg/")).isEqualTo(deploy);
    }

    private void verifyKeyHistoryShowsLargeValues() throws Exception {
        String large = "é".repeat(100_000);
        cli.succeed("kv", "put", "large", large);
        CtlRun history = cli.succeed("kv", "history", "large", "--values", "-o", "json");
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
        Context context = Context.of("playground", List.copyOf(cli.agents().values()));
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
    private void verifyFlagsAndHeldKeysArePreserved() throws Exception {
        call("PUT", "/admin/consul");
        String session = Json.mapper()
                .readTree(call("PUT", "/v1/session/create"))
                .path("ID")
                .asText();
        call("PUT", "/v1/kv/vault/lock?flags=3304740253564472344&acquire=" + session);
        call("PUT", "/keys/vault/data?flags=18446744073709551615");
        String original = call("GET", "/v1/kv/vault/?recurse");
        assertThat(getAsJson("vault/lock").fieldNames())
                .toIterable()
                .contains("holder", "flags")
                .doesNotContain("session", "expires_in_ms");
        String export = home.resolve("vault.ndjson").toString();
        cli.succeed("kv", "export", "--prefix", "vault/", export);
        cli.succeed("backup", "create", "--repo", "main", "--incremental");

        call("DELETE", "/v1/kv/vault/?recurse");
        cli.succeed("kv", "import", export);
        assertFlagsWithoutHolder();

        call("DELETE", "/v1/kv/vault/lock");
        call("PUT", "/v1/kv/vault/data?flags=1");
        cli.succeed("restore", "keys", "--prefix", "vault/", "--backup", "latest", "--overwrite", "--yes");
        assertFlagsWithoutHolder();

        long lostIndex = prefixIndex();
        assertThat(cli.succeed("restore", "run", "latest", "--yes").out()).contains("restored lock  vault/lock");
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

    /** An operator who does not know when a key was deleted reads its history and runs the suggested undo command. */
    private void verifyUndoOfLastChangeFromKeyHistory() throws Exception {
        cli.succeed("kv", "delete", "app/late é", "--yes");

        CtlRun history = cli.succeed("kv", "history", "app/late é", "--values");

        assertThat(history.outLines())
                .as(history.out())
                .hasSize(5)
                .satisfies(
                        lines -> assertThat(lines.get(1)).contains("put", "after the backup"),
                        lines -> assertThat(lines.get(2)).contains("deleted"),
                        lines -> assertThat(lines.get(3)).contains("put", "after the backup"),
                        lines -> assertThat(lines.get(4)).contains("deleted"));
        assertThat(history.err()).contains("raftkvctl kv undo 'app/late é' --since-index ");
        cli.succeed("backup", "create", "--repo", "main", "--incremental");
        cli.succeed(suggestedUndo(history.err()));
        assertThat(value("app/late é")).isEqualTo("after the backup");

        cli.succeed("playground", "kill", "node1");
        CtlRun backupsOnly = cli.ctl("kv", "history", "--prefix", "app/l", "-o", "json");
        assertThat(backupsOnly.code()).isEqualTo(ExitCode.PARTIAL);
        JsonNode reported = Json.mapper().readTree(backupsOnly.out());
        assertThat(reported.path("changes").findValuesAsText("change"))
                .containsExactly("put", "deleted", "put", "deleted");
        JsonNode gap = reported.path("gaps").get(reported.path("gaps").size() - 1);
        assertThat(gap.path("to")).isEqualTo(reported.path("until"));
        assertThat(gap.path("reason").asText()).contains("no node is reachable");
        cli.succeed("playground", "start", "node1");
    }

    /**
     * Uses three locks: one is held throughout, one is released after the backup, and one is acquired after the backup.
     */
    private void verifyLocksKeepTheirHolders() throws Exception {
        String holder = openSession();
        String releasingSession = openSession();
        call("PUT", "/keys/run/held?session=" + holder);
        call("PUT", "/keys/run/released?session=" + releasingSession);
        cli.succeed("kv", "put", "run/cached", "v", "--ttl", "1h");
        cli.succeed("backup", "create", "--repo", "main");
        call("DELETE", "/sessions?session=" + releasingSession);
        call("PUT", "/keys/run/taken?session=" + holder);
        cli.succeed("kv", "delete", "run/cached");
        cli.succeed("kv", "put", "run/new", "v");
        List<JsonNode> locks = List.of(getAsJson("run/held"), getAsJson("run/taken"));

        cli.succeed("backup", "drill", "--repo", "main");
        CtlRun restored = cli.succeed(
                "restore", "keys", "--prefix", "run/", "--backup", "latest", "--overwrite", "--delete-new", "--yes");

        assertThat(restored.out()).contains("3 session keys are skipped: run/held, run/released, run/taken");
        assertThat(cli.succeed("kv", "list", "run/", "-o", "name").outLines())
                .containsExactly("run/cached", "run/held", "run/taken");
        assertThat(List.of(getAsJson("run/held"), getAsJson("run/taken")))
                .isEqualTo(locks)
                .allSatisfy(lock -> assertThat(lock.path("session").asText()).isEqualTo(holder));
        assertThat(getAsJson("run/cached").path("expires_in_ms").asLong()).isBetween(3_000_000L, 3_610_000L);
        assertThat(cli.succeed("restore", "plan", "latest").out()).contains("may be granted to a second holder");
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
        HttpRequest request = HttpRequest.newBuilder(URI.create(cli.agents().get("node1") + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(KillableCtl.STEP_MAX)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response;
    }

    private JsonNode getAsJson(String key) throws Exception {
        return Json.mapper()
                .readTree(cli.succeed("kv", "get", key, "-o", "json").out());
    }

    private String value(String key) {
        CtlRun run = cli.ctl("kv", "get", key);
        return run.code() == ExitCode.OK ? run.out().strip() : "";
    }
}
