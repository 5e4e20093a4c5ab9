package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the CI job of {@code keys.md} against a secured agent, with only a prefix token and no context. */
final class SyncJobIT {
    private static final Map<String, String> JOB_ENVIRONMENT = new HashMap<>();

    @TempDir
    private static Path home;

    private static KillableCtl admin;
    private static Path checkout;
    private static String script;

    @BeforeAll
    static void start() throws IOException {
        admin = new KillableCtl(home, new Random(0));
        admin.succeed("playground", "start", "--nodes", "1", "--access", "secured");
        admin.succeed("context", "use", "playground");
        Path token = home.resolve("ci.token");
        admin.succeed("token", "create", "ci", "--write", "app/", "--out", token.toString());
        Context cluster = ContextStore.open(
                        Optional.empty(),
                        Map.of("XDG_CONFIG_HOME", home.resolve("config").toString()))
                .require("playground");

        String workflow = Files.readString(Path.of("../runbooks/keys.md"))
                .replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1")
                .replace("${{ vars.RAFTKV_ENDPOINTS }}", String.join(",", cluster.endpoints()))
                .replace("${{ secrets.RAFTKV_TOKEN }}", Files.readString(token).strip());
        Map<String, Map<String, Map<?, ?>>> parsed = new Yaml().load(workflow);
        Map<?, ?> job = parsed.get("jobs").get("sync");
        ((Map<?, ?>) job.get("env")).forEach((name, value) -> JOB_ENVIRONMENT.put((String) name, (String) value));
        script = (String) ((Map<?, ?>) ((List<?>) job.get("steps")).get(1)).get("run");

        checkout = Files.createDirectory(home.resolve("checkout"));
        Files.copy(cluster.tls().ca().orElseThrow(), checkout.resolve(JOB_ENVIRONMENT.get("RAFTKVCTL_CA")));
    }

    @AfterAll
    static void stop() {
        admin.ctl("playground", "stop");
    }

    @Test
    void shouldPreviewApplyAndDetectDrift() throws Exception {
        PruningImportTest.writeFile(checkout, "config/db.yaml", "host: db1\n");
        PruningImportTest.writeFile(checkout, "config/README.md", "not a key");
        assertThat(run("pull_request", script, ExitCode.OK).out()).contains("+host: db1");
        assertThat(admin.ctl("kv", "get", "app/db.yaml").code()).isEqualTo(ExitCode.NOT_FOUND);

        assertThat(run("push", script, ExitCode.OK).out()).contains("created 1 new key: app/db.yaml", "kv undo");
        run("schedule", script, ExitCode.OK);
        PruningImportTest.writeFile(checkout, "config/old.yaml", "");
        run("push", script, ExitCode.OK);
        Files.delete(checkout.resolve("config/old.yaml"));
        run("push", script, ExitCode.OK);
        Await.that(
                "the timeline shows the deletion",
                Duration.ofMinutes(1),
                () -> admin.ctl("timeline").out().matches("(?s).* ci .* deleted 1 key with kv import --prune.*"));

        admin.succeed("kv", "put", "app/db.yaml", "edited");
        run("schedule", script, ExitCode.DIFFERENT);

        PruningImportTest.writeFile(checkout, "config/large", "x".repeat(1_100_000));
        assertThat(run("pull_request", script, ExitCode.USAGE).err()).contains("limits.max_request_size is 1048576");
        assertThat(admin.succeed("audit", "list", "--cluster", "-o", "json").out())
                .contains("/admin/tokens")
                .doesNotContain("FORBIDDEN");
    }

    @Test
    void shouldAcceptLinesOnStdinOnlyFromARegularFile() throws Exception {
        Files.writeString(checkout.resolve("keys.csv"), "key,value\napp/csv/a,1\n");
        String sync = "raftkvctl kv import - --prefix app/csv/ --prune --dry-run";

        run("push", sync + " < keys.csv", ExitCode.OK);
        run("push", "cat keys.csv | " + sync, ExitCode.REFUSED);
    }

    private static CtlRun run(String event, String commands, ExitCode expected) throws Exception {
        Path errors = home.resolve("stderr");
        ProcessBuilder shell = new ProcessBuilder("bash", "-e", "-c", commands)
                .directory(checkout.toFile())
                .redirectError(errors.toFile());
        Map<String, String> environment = shell.environment();
        environment.keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        environment.merge("PATH", Path.of("target/dist/bin").toAbsolutePath() + ":", (path, bin) -> bin + path);
        environment.put("HOME", home.resolve("runner").toString());
        environment.put("GITHUB_EVENT_NAME", event);
        environment.putAll(JOB_ENVIRONMENT);
        Process process = shell.start();
        byte[] out = process.getInputStream().readAllBytes();
        CtlRun run = new CtlRun(process.waitFor(), out, Files.readString(errors));
        assertThat(run.code()).as(run.err()).isEqualTo(expected);
        return run;
    }
}
