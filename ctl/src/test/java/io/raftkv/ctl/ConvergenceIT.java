package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Repeats a script's token and configuration commands after the cluster or the admin host has changed. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConvergenceIT {
    @TempDir
    private static Path home;

    private static CtlRun.Setup ctl;

    @BeforeAll
    static void start() throws IOException {
        Path agent = Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath();
        ctl = CtlRun.with(home)
                .environment("RAFTKV_AGENT", agent.normalize().toString())
                .environment("RAFTKVCTL_OUTPUT", "json");
        json(run("playground start --nodes 3 --access secured"));
    }

    @AfterAll
    static void stop() {
        run("playground stop");
    }

    @Test
    void shouldReplaceARevokedSecretInItsFile() throws IOException {
        String create = "token create ci --update --write ci/ --out ~/ci.token";
        json(run(create));
        Files.copy(home.resolve("ci.token"), home.resolve("stolen.token"));
        json(run("token revoke ci --yes"));

        assertChangesOnce(create);

        assertThat(put("ci/a", "ci.token")).isEqualTo(ExitCode.OK);
        assertThat(put("ci/a", "stolen.token")).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    @Test
    void shouldNeverOverwriteAFileWithoutTheTokensOwnRevokedSecret() throws IOException {
        json(run("token create valid --read a/ --out ~/valid.token"));
        json(run("token create gone --read a/ --out ~/gone.token"));
        json(run("token revoke gone --yes"));
        json(run("token create existing --read a/"));
        Files.writeString(home.resolve("notes"), "not a secret\nat all\n");

        for (String file : List.of("valid.token", "gone.token", "notes")) {
            String content = Files.readString(home.resolve(file));
            for (String name : List.of("new", "existing")) {
                CtlRun run = run("token create " + name + " --update --read a/ --out ~/" + file);
                assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
            }
            assertThat(home.resolve(file)).hasContent(content);
        }

        Files.move(home.resolve("notes"), home.resolve("notes.moved"));
        assertChangesOnce("token create new --update --read a/ --out ~/notes");
    }

    @Test
    void shouldChangePermissionsAndKeepTheSecret() throws IOException {
        json(run("token create app --write a/ --out ~/app.token"));
        String secret = Files.readString(home.resolve("app.token"));
        String create = "token create app --if-not-exists --write b/ --out ~/app.token";

        assertThat(error(run(create)).path("remedy").asText()).endsWith("add --update");
        assertThat(json(run(create + " --update --dry-run"))
                        .at("/descriptions/0")
                        .asText())
                .isEqualTo("grant write b/ instead of write a/");
        assertThat(put("a/k", "app.token")).isEqualTo(ExitCode.OK);
        assertChangesOnce(create + " --update");

        assertThat(home.resolve("app.token")).hasContent(secret);
        assertThat(put("b/k", "app.token")).isEqualTo(ExitCode.OK);
        assertThat(put("a/k", "app.token")).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    @Test
    void shouldKeepASecretThatIsNotOnThisHostAndSayHowToIssueAnother() throws IOException {
        json(run("token create web --write web/ --out ~/client.token"));
        String create = "token create web --update --write web/ --out ~/web.token";

        CtlRun missing = run(create);

        assertThat(json(missing).path("changed").asBoolean(true)).isFalse();
        assertThat(json(missing).has("file")).isFalse();
        assertThat(home.resolve("web.token")).doesNotExist();

        Files.copy(home.resolve("client.token"), home.resolve("web.token"));
        assertThat(json(run(create)).has("file")).isTrue();

        Files.delete(home.resolve("web.token"));
        json(run(missing.err().replaceFirst("(?s).*?raftkvctl (token rotate \\S+ --out \\S+).*", "$1")));
        assertThat(json(run(create)).has("file")).isTrue();
        assertThat(put("web/k", "web.token")).isEqualTo(ExitCode.OK);
        assertThat(put("web/k", "client.token")).isEqualTo(ExitCode.OK);

        CtlRun outdated = run(create.replace("web.token", "client.token"));
        assertThat(json(outdated).has("file")).isFalse();
    }

    @Test
    void shouldAcceptAnotherTtlAfterTheAdvisedRotation() throws IOException {
        json(run("token create job --read a/ --expires 30d --out ~/job.token"));
        String create = "token create job --update --read a/ --expires 60d --out ~/job.token";

        String remedy = error(run(create)).path("remedy").asText();
        json(run(remedy.substring("raftkvctl ".length()).replace("TIME", "60d")));

        assertThat(json(run(create)).has("file")).isTrue();
    }

    @Test
    void shouldNeverReinstateARevokedCertificate() throws IOException {
        json(run("token create api --update --certificate --read a/"));
        String create = "token create api --update --certificate --write a/";
        assertChangesOnce(create);
        json(run("token revoke api --yes"));

        assertThat(run(create).code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run(create + " --reinstate").code()).isEqualTo(ExitCode.USAGE);
        assertThat(json(run("token list")).findValuesAsText("name"))
                .isNotEmpty()
                .doesNotContain("api");

        assertChangesOnce(create.replace("api", "api2"));
    }

    @Test
    void shouldApplyAListAndABooleanOnce() throws IOException {
        String apply = "config apply --yes --node node2 --set server.names=[\"auto\",\"kv.example.com\"]"
                + " --set cache.enabled=false --set raft.initial_members=[]";

        assertThat(json(run(apply + " --dry-run")).path("consequences").toString())
                .contains("set cache.enabled=false", "kv.example.com");
        assertChangesOnce(apply);
    }

    @Test
    @Tag("release-processes")
    void shouldRollBackASettingThatStopsANodesWrites() throws IOException {
        CtlRun run = run("config apply --yes --set storage.reserve=1TiB");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.ROLLED_BACK);
        assertThat(run.err()).contains("reserve");
        json(run("op abort --yes "
                + json(run("op list --unfinished")).at("/operations/0/id").asText()));
        json(run("wait --for healthy"));
        json(run("kv put after/rollback 1"));
    }

    /** Runs last, because it leaves a member down. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldNeedEveryMemberOnlyForASettingThatDiffers() throws IOException {
        String apply = "config apply --yes --unset log.slow_threshold";
        json(run("node stop node3 --yes"));

        assertThat(error(run(apply)).path("remedy").asText()).endsWith("add --accept-incomplete");
        JsonNode unchanged = json(run(apply + " --accept-incomplete"));
        assertThat(unchanged.path("changed").asBoolean(true)).isFalse();
        assertThat(unchanged.path("unchecked")).extracting(JsonNode::asText).containsExactly("node3");
        assertThat(run(apply + " --accept-incomplete --dry-run").err()).contains("are down: node3");

        CtlRun differing = run(apply + " --set cache.max_size=77 --accept-incomplete");
        assertThat(error(differing).path("code").asText()).isEqualTo("MEMBER_DOWN");
        assertThat(error(differing).path("remedy").asText()).contains("raftkvctl remove node3; then repeat");
        json(run("remove node3 --yes"));
        json(run(apply + " --set cache.max_size=77 --dry-run"));
    }

    private static void assertChangesOnce(String line) throws IOException {
        assertThat(json(run(line)).path("changed").asBoolean(false)).as(line).isTrue();
        assertThat(json(run(line)).path("changed").asBoolean(true)).as(line).isFalse();
    }

    private static ExitCode put(String key, String tokenFile) {
        return run("kv put " + key + " value --token-file ~/" + tokenFile).code();
    }

    private static CtlRun run(String line) {
        return ctl.run(line.replace("~", home.toString()).split(" "));
    }

    private static JsonNode json(CtlRun run) throws IOException {
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return Json.mapper().readTree(run.out());
    }

    private static JsonNode error(CtlRun run) throws IOException {
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
        List<String> lines = run.err().lines().toList();
        return Json.mapper().readTree(lines.get(lines.size() - 1));
    }
}
