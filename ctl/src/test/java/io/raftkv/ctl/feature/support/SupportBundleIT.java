package io.raftkv.ctl.feature.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Enters a marker text wherever a user can put keys, values or secrets on a real, secured node, and checks that no
 * support bundle contains it.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class SupportBundleIT {
    /** Occurs in every key, value, prefix and lock name. It has only letters, so it looks like a harmless word. */
    private static final String MARKER = "zanzibarquokka";

    private static final String KEY = MARKER + "/grüße " + MARKER;
    private static final String TIMEOUT = "3m";

    @TempDir
    private Path home;

    @AfterEach
    void stopPlayground() {
        ctl("playground", "kill", "node1");
        ctl("playground", "stop");
    }

    @Test
    void shouldIncludeAllPartsButNoKeysValuesOrSecretsForAnyCallerOrNodeState() throws Exception {
        succeed("playground", "start", "--nodes", "1", "--access", "secured");
        String appTokenOption = "--token-file=" + home.resolve("app.token");
        enterMarkerEverywhere(appTokenOption);

        UnpackedBundle complete = bundle("whole", ExitCode.OK);
        assertThat(complete.text("commands.jsonl")).contains("[\"kv\",\"put\",\"***\"");
        assertThat(complete.text("doctor.txt")).contains("is changing the cluster: ***");
        assertThat(complete.text("nodes/node1/audit.jsonl")).contains("FORBIDDEN", "POST /admin/lease");
        assertThat(complete.text("nodes/node1/agent.log")).contains("agent started", "/keys/***");
        assertThat(complete.text("nodes/node1/threads.txt")).contains("raft-proposer");
        assertThat(complete.text("nodes/node1/metrics.txt")).contains("route=\"/keys/{key}\"");

        UnpackedBundle refused = bundle("refused", ExitCode.PARTIAL, appTokenOption);
        assertThat(refused.text("README.txt")).contains("use an administrator's token");

        succeed("playground", "kill", "node1");
        UnpackedBundle down = bundle("down", ExitCode.PARTIAL);
        assertThat(down.text("nodes/node1/agent.log")).contains("agent started");
        assertThat(down.text("nodes/node1/events.jsonl")).contains("STARTED");

        List<String> secrets = secrets();
        for (UnpackedBundle bundle : List.of(complete, refused, down)) {
            bundle.assertWithout(MARKER);
            secrets.forEach(bundle::assertWithout);
        }
    }

    private void enterMarkerEverywhere(String appTokenOption) throws IOException {
        succeed("token", "create", "app", "--write", MARKER + "/", "--out", home + "/app.token");
        String revision = succeed("kv", "put", "first", MARKER).out().strip().replaceFirst(".* ", "");
        succeed("kv", "put", KEY, MARKER, appTokenOption);
        succeed("kv", "get", KEY);
        succeed("kv", "watch", MARKER, "--after", revision, "--once");
        succeed("lock", MARKER + "-lock", "--", "true", MARKER);
        Path records = Files.writeString(home.resolve(MARKER + ".csv"), "key,value\n" + MARKER + "," + MARKER);
        succeed("kv", "import", records.toString(), "--yes");
        assertThat(ctl("kv", "put", "other/" + KEY, MARKER, appTokenOption).code())
                .isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(ctl("kv", "put", MARKER.repeat(400), MARKER).status()).isNotZero();
        assertThat(ctl("config", "apply", "--set", "auth.jwt_secret=" + MARKER).status())
                .isNotZero();
        succeed("kv", "delete", KEY, "--yes");

        Context context = ContextStore.open(
                        Optional.empty(), Map.of("XDG_CONFIG_HOME", home + "/config", "HOME", home.toString()))
                .require("playground");
        try (AgentClient agent =
                AgentClient.of(context, context.tokenFile().map(GlobalOptions::readToken), Duration.ofMinutes(3))) {
            agent.acquireLease(
                    new LeaseRequest("eva", "move " + KEY, Duration.ofMinutes(5).toMillis(), null));
        }
        append("raftkvctl/config.yaml", "# " + MARKER);
        append("agent.log", Instant.now() + " WARN  Library cannot answer GET /keys/" + KEY);
    }

    private void append(String name, String line) throws IOException {
        Files.writeString(files(name).get(0), line + "\n", StandardOpenOption.APPEND);
    }

    /** Returns the tokens, the cluster's secret, and the first lines of the private keys. */
    private List<String> secrets() throws IOException {
        List<String> secrets = new ArrayList<>();
        for (Path file : files("app.token|tokens/playground|raftkv.env|.*\\.(pem|key)")) {
            Files.readAllLines(file).stream()
                    .map(line -> line.replaceFirst("^[A-Z_]+=", ""))
                    .filter(line -> line.matches("\\S{32,}"))
                    .limit(2)
                    .forEach(secrets::add);
        }
        assertThat(secrets).hasSizeGreaterThan(4);
        return secrets;
    }

    private List<Path> files(String name) throws IOException {
        return LiveFiles.walk(home)
                .filter(file -> file.toString().matches(".*/(" + name + ")"))
                .toList();
    }

    private UnpackedBundle bundle(String name, ExitCode expected, String... options) throws Exception {
        Path archive = home.resolve(name + ".tar.gz");
        CtlRun run = ctl(Stream.concat(Stream.of("support", "bundle", archive.toString()), Stream.of(options))
                .toArray(String[]::new));
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(expected);
        return UnpackedBundle.of(archive);
    }

    private CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.status()).as("%s: %s", List.of(arguments), run.err()).isZero();
        return run;
    }

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment(
                        "RAFTKV_AGENT",
                        KillableCtl.AGENT.resolve("bin/raftkv-agent").toString())
                .environment("RAFTKVCTL_TIMEOUT", TIMEOUT)
                .environment("AWS_SECRET_ACCESS_KEY", MARKER)
                .run(arguments);
    }
}
