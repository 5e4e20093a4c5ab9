package io.raftkv.ctl.feature.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.Server;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three real agents from a released version and rolls them back, while a client writes. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class RollingUpgradeIT {
    private static final ReleasedAgent RELEASE = ReleasedAgent.latest();
    private static final int KILL_INTERVAL_MAX = 3;
    /** One journal record for the start, and two for the step of each of three nodes. */
    private static final int RECORDS_OF_AN_UPGRADE = 7;
    /** Allows for several leadership transfers and elections on a busy machine. */
    private static final long GAP_MILLIS_MAX = 15_000;

    @TempDir
    private Path home;

    private Random random;
    private KillableCtl program;

    private void startPlayground() {
        long seed = Campaign.of("upgrade killed", 1, 1).firstSeed();
        System.out.println("upgrade to be interrupted, seed " + seed);
        random = new Random(seed);
        program = new KillableCtl(home, random, RELEASE.program());
        program.succeed("playground", "start", "--nodes", "3");
    }

    @AfterEach
    void stopPlayground() {
        if (program != null) {
            program.ctl("playground", "stop");
        }
    }

    @Test
    void shouldUpgradeLatestReleaseAndRollBackWithoutClientErrors() throws Exception {
        upgradeAndRollBack();

        requireRefusalForAddressesWithoutAHost();
    }

    /** An upgrade restarts each node with its file, so the nodes need not listen on all interfaces during the test. */
    private void requireRefusalForAddressesWithoutAHost() throws Exception {
        try (Stream<Path> files = Files.walk(home)) {
            for (Path file : files.filter(each -> each.toString().matches(".*/node[12]/config.yaml"))
                    .toList()) {
                Files.writeString(file, Files.readString(file).replace("http_addr: \"127.0.0.1", "http_addr: \""));
            }
        }

        CtlRun refused = program.ctl(upgrade(KillableCtl.AGENT));

        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err())
                .contains("raftkvctl access enable --context playground")
                .containsPattern("config apply --node node1 --set \\S*http_addr=0.0.0.0:\\d+\\S* --context playground")
                .contains("--node node2", "the clients or peers of node1, node2, because")
                .doesNotContain("--node node3");
    }

    private void upgradeAndRollBack() throws Exception {
        startPlayground();
        Map<String, String> agents = program.agents();
        try (ContinuousWriter writer = ContinuousWriter.start(List.copyOf(agents.values()));
                VerifiedClients clients =
                        VerifiedClients.start(servers(agents), VerifiedClients.QUIET, random.nextLong())) {
            int kills = upgradeKilledAndResumed();
            assertThat(versions()).doesNotContain(RELEASE.version()).hasSize(1);
            requireNothingLost(writer);

            program.succeed("upgrade", "rollback", "--context", "playground", "--yes");

            assertThat(versions()).containsExactly(RELEASE.version());
            requireNothingLost(writer);
            System.out.println("upgrade killed " + kills + " times and rolled back: "
                    + writer.acknowledged().size() + " writes, longest gap " + writer.longestGapMillis() + " ms");
            assertThat(writer.failures()).as("errors at the client").isZero();
            assertThat(writer.longestGapMillis()).isLessThan(GAP_MILLIS_MAX);
            System.out.println(clients.verify(home));
        }
    }

    private static List<Server> servers(Map<String, String> agents) {
        return agents.entrySet().stream()
                .map(agent -> Server.at(agent.getKey(), agent.getValue()))
                .toList();
    }

    /** Kills a random node, which may be upgraded, upgrading or still waiting. Clients also use watches and locks. */
    @Test
    @Tag("weekly-processes")
    void shouldResumeUpgradeAfterCrashedNodeRecovers() throws Exception {
        startPlayground();
        Map<String, String> agents = program.agents();
        String victim = List.copyOf(agents.keySet()).get(random.nextInt(agents.size()));
        // The first step must have begun, because an upgrade that has changed nothing ends and cannot be resumed.
        int records = Math.max(2, 1 + random.nextInt(RECORDS_OF_AN_UPGRADE));
        try (ContinuousWriter writer = ContinuousWriter.start(List.copyOf(agents.values()));
                VerifiedClients clients =
                        VerifiedClients.start(servers(agents), VerifiedClients.QUIET, random.nextLong())) {
            clients.watch(() -> servers(agents), random.nextLong());
            clients.hold(() -> servers(agents), random.nextLong());
            Process process = program.start(upgrade(KillableCtl.AGENT));
            String id = program.awaitOperation(process);
            program.awaitRecords(process, id, records);
            System.out.println(victim + " dies after record " + records);
            program.succeed("playground", "kill", victim);
            process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);

            program.ctl("playground", "start", victim); // the upgrade may have started it
            program.succeed("op", "resume", id);

            assertThat(versions()).doesNotContain(RELEASE.version()).hasSize(1);
            requireNothingLost(writer);
            assertThat(writer.failures())
                    .as("writes that the dead node had not answered yet")
                    .isLessThanOrEqualTo(1);
            System.out.println(clients.verify(home));
        }
    }

    /** Upgrades the cluster while repeatedly killing and resuming raftkvctl, and returns the number of kills. */
    private int upgradeKilledAndResumed() throws Exception {
        Process process = program.start(upgrade(KillableCtl.AGENT));
        String id = program.awaitOperation(process);
        int kills = 0;
        int records = 0;
        while (program.killAfterRecords(
                process, id, records + Campaign.scaled(1 + random.nextInt(KILL_INTERVAL_MAX), 1))) {
            kills++;
            records = program.recordsOf(id) + 1; // resuming adds a record
            process = program.start("op", "resume", id);
        }
        process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
        // Resume even a completed upgrade, because the killed process may not have released its lease.
        program.succeed("op", "resume", id);
        return kills;
    }

    @Test
    @Tag("weekly-processes")
    void shouldRollBackNodeThatIsUnhealthyWithNewBinary() throws Exception {
        startPlayground();

        CtlRun exiting = program.ctl(upgrade(build("exit 1"), "node2"));
        assertThat(exiting.code()).as(exiting.err()).isEqualTo(ExitCode.ROLLED_BACK);
        assertThat(exiting.err()).contains("node2 was unhealthy", "and was rolled back");
        assertThat(versions()).containsExactly(RELEASE.version());
        program.succeed("upgrade", "rollback", "--context", "playground", "--yes");

        CtlRun loggingErrors =
                program.ctl(upgrade(build("echo \"$(date -u -d '1 minute' +%FT%T.000Z) ERROR  it hurts\""), "node2"));
        assertThat(loggingErrors.code()).as(loggingErrors.err()).isEqualTo(ExitCode.ROLLED_BACK);
        assertThat(loggingErrors.err()).contains("has logged an error since it started", "it hurts");
        assertThat(versions()).containsExactly(RELEASE.version());
        program.succeed("upgrade", "rollback", "--context", "playground", "--yes");

        assertThat(program.succeed("op", "list", "--unfinished", "-o", "name").out())
                .isEmpty();
        program.succeed("wait", "--for=healthy", "--context", "playground");
    }

    @Test
    @Tag("weekly-processes")
    void shouldKeepAHealthyRollbackThatLogsAnError() throws Exception {
        program = new KillableCtl(home, new Random(0));
        program.succeed("playground", "start");
        Path noisy = home.resolve("noisy");
        program.succeed(upgrade(
                build("[ ! -e " + noisy + " ] || echo \"$(date -u -d '1 minute' +%FT%T.000Z) ERROR  unrelated\""),
                "node2"));
        program.succeed(upgrade(build(":"), "node2"));
        Files.createFile(noisy);

        CtlRun rollback = program.succeed("upgrade", "rollback", "node2", "--context", "playground", "--yes");

        assertThat(rollback.err()).contains("has logged an error since it started", "unrelated");
    }

    /** Returns an agent build that passes the preflight checks, but runs a shell command before each real start. */
    private Path build(String command) throws IOException {
        Path build = Files.createTempDirectory(home, "build");
        Files.createDirectories(build.resolve("bin"));
        Files.createDirectories(build.resolve("lib"));
        Path script = Files.writeString(build.resolve("bin/raftkv-agent"), """
                #!/bin/sh
                case "$*" in *--formats* | *--validate*) ;; *) %s ;; esac
                exec %s/bin/raftkv-agent "$@"
                """.formatted(command, KillableCtl.AGENT));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        return build;
    }

    private static String[] upgrade(Path build, String... nodes) {
        List<String> line = new ArrayList<>(List.of("upgrade", "run", "--package", build.toString()));
        line.addAll(List.of("--no-backup", "--context", "playground", "--yes"));
        line.addAll(List.of(nodes));
        return line.toArray(String[]::new);
    }

    private Set<String> versions() throws IOException {
        Set<String> versions = new TreeSet<>();
        JsonNode status = Json.mapper()
                .readTree(program.ctl("status", "--context", "playground", "-o", "json")
                        .out());
        status.path("nodes").forEach(node -> versions.add(node.path("version").asText()));
        return versions;
    }

    private void requireNothingLost(ContinuousWriter writer) {
        TreeSet<String> acknowledged = writer.acknowledged();
        Set<String> stored =
                new HashSet<>(program.succeed("kv", "list", "written/", "-o", "name", "--context", "playground")
                        .outLines());
        assertThat(acknowledged).isNotEmpty();
        acknowledged.removeAll(stored);
        assertThat(acknowledged).as("acknowledged keys that are missing").isEmpty();
    }
}
