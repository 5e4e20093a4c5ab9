package io.raftkv.ctl.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.MortalProgram;
import io.raftkv.pem.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code raftkvctl tls} makes, on a real agent, with curl as a client. */
final class CertificatesIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @TempDir
    private Path home;

    private MortalProgram program;
    private Process agent;

    @AfterEach
    void stop() throws InterruptedException {
        if (agent != null) {
            agent.destroyForcibly().waitFor();
        }
        program.ctl("playground", "stop");
    }

    @Test
    void shouldRenewWhatARunningAgentUsesOnBothPorts() throws Exception {
        program = new MortalProgram(home, new Random());
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("context", "use", "playground");
        String url = program.agents().get("node1").replace("http:", "https:");
        Path node = home.resolve(".local/state/raftkvctl/playgrounds/playground/node1");
        String ca = program.succeed("tls", "init", "-o", "name").out().strip();
        String client = home.resolve("operator.pem").toString();
        program.succeed("tls", "add", "node1");
        program.succeed("tls", "add", "--client", "operator", "--out", client);
        assertThat(program.succeed("tls", "show").out()).containsPattern("node1 +no TLS");
        CtlRun unused = program.ctl("tls", "renew");
        assertThat(unused.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(unused.err()).contains("node1 does not use its new certificate: it was not started with");

        program.succeed("playground", "kill", "node1");
        startWithTls(node, url);
        String entry = "id=node1,http=" + url + ",data_dir=" + node.resolve("data");
        program.succeed(
                "context",
                "add",
                "playground",
                "--replace",
                "--node",
                entry,
                "--ca",
                ca,
                "--cert",
                client,
                "--key",
                client);
        Await.that("curl is served", SOON, () -> curl("--cacert", ca, "--cert", client, url + "/ready"));
        assertThat(curl("--cacert", ca, url + "/ready"))
                .as("without a certificate")
                .isFalse();
        assertThat(curl("--cert", client, url + "/ready")).as("without the CA").isFalse();

        assertThat(program.succeed("tls", "renew", "--timeout", "1m").out()).containsPattern("node1 +until \\S+ +yes");

        String renewed = PemFiles.fingerprint(
                PemFiles.certificates(node.resolve("tls/node.pem")).get(0));
        assertThat(program.succeed("tls", "show", "-o", "json").out()).contains(renewed);
        assertThat(program.succeed("tls", "show").out())
                .containsPattern("node1 +both +CA of playground +\\S+ \\(in 824 days\\) +node1, ");
        assertThat(curl("--cacert", ca, "--cert", client, "--tls-max", "1.2", url + "/ready"))
                .isTrue();
    }

    private void startWithTls(Path node, String url) throws IOException {
        List<String> settings = new ArrayList<>(
                List.of("server.advertise_http=" + url, "tls.client_auth=true", "raft.tls.peer_name=member.raftkv"));
        for (String section : List.of("tls", "raft.tls")) {
            settings.add(section + ".enabled=true");
            settings.add(section + ".certificate=" + node.resolve("tls/node.pem"));
            settings.add(section + ".key=" + node.resolve("tls/node.pem"));
            settings.add(section + ".ca=" + node.resolve("tls/ca.pem"));
        }
        List<String> command = new ArrayList<>(List.of(
                MortalProgram.AGENT.resolve("bin/raftkv-agent").toString(), "--config=" + node.resolve("config.yaml")));
        settings.forEach(setting -> command.add("--set=" + setting));
        agent = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("agent.log").toFile())
                .start();
    }

    private boolean curl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-sSf", "--noproxy", "*", "--max-time", "30"));
        command.addAll(List.of(arguments));
        try {
            assertThat(agent.isAlive())
                    .as(Files.readString(home.resolve("agent.log"), StandardCharsets.UTF_8))
                    .isTrue();
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(home.resolve("curl.log").toFile())
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
