package io.raftkv.ctl.feature.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.GatedProxy;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two raftkvctl processes against one real cluster. Only the holder of the operation lease may proceed, and the
 * other process must name that holder. A proxy holds back the change, so that the lease stays held. Each test leaves
 * three voters and no lease.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class ConflictingOperationsIT {
    private static final Path AGENT =
            Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath();
    private static final String PROGRAM =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final String TIMEOUT = "3m";
    private static final long STEP_SECONDS_MAX = 120;
    /** A second cluster, of one node. */
    private static final String SINGLE_NODE = "alone";

    private static final int LOCKED = ExitCode.LOCKED.value();
    /** Leaves a busy machine enough time to observe a killed process's lease. */
    private static final int LEASE_SECONDS = 12;

    private static final Duration EXPIRY_MAX = Duration.ofSeconds(90);

    @TempDir
    private static Path home;

    private static int started;
    private GatedProxy proxy;
    /** The proxy in front of {@link #SINGLE_NODE}. */
    private GatedProxy secondProxy;

    @BeforeAll
    static void startCluster() {
        succeed("playground", "start", "--nodes", "3");
    }

    @AfterAll
    static void stopCluster() {
        ctl("playground", "stop");
        ctl("playground", "stop", "--name", SINGLE_NODE);
    }

    @BeforeEach
    void start() throws IOException {
        proxy = new GatedProxy();
        secondProxy = new GatedProxy();
    }

    @AfterEach
    void stop() {
        proxy.close();
        secondProxy.close();
    }

    @Test
    void shouldRunOneOfTwoConcurrentOperationsAndReportHolderToOther() throws Exception {
        int rounds = Campaign.scaled(2, 50);
        long begun = System.nanoTime();
        for (int round = 0; round < rounds; round++) {
            proxy.close(leaderUrl("playground"));
            List<Running> both = List.of(
                    startVia(proxy, List.of("leader", "transfer", "--to", otherThan(leaderId()))),
                    startVia(proxy, List.of("leader", "transfer")));

            assertThat(proxy.awaitAChange(STEP_SECONDS_MAX))
                    .as("round %s", round)
                    .isTrue();
            Running refused = awaitFirstExit(both);
            Running holder = refused == both.get(0) ? both.get(1) : both.get(0);
            assertThat(refused.process.exitValue()).as(refused.output()).isEqualTo(LOCKED);
            assertThat(refused.output()).contains("pid " + holder.process.pid() + " holds lease");
            assertThat(holder.process.isAlive()).isTrue();
            proxy.open();
            assertThat(holder.awaitExit()).as(holder.output()).isZero();
        }
        System.out.printf(
                "conflicting operations: %d rounds, each with one that ran and one that was refused, in %d s%n",
                rounds, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
    }

    /** Uses two clusters, so that both leases expire during the same wait. */
    @Test
    @Tag("weekly-processes")
    void shouldAllowNextOperationAfterLeaseOfKilledOrSuspendedProcessExpires() throws Exception {
        succeed("playground", "start", "--name", SINGLE_NODE, "--nodes", "1");
        Running killed = killLeaseHolder(SINGLE_NODE, secondProxy);
        String before = leaderId();
        proxy.close(leaderUrl("playground"));
        Running suspended = startVia(proxy, List.of("leader", "transfer", "--to", otherThan(before)));
        assertThat(proxy.awaitAChange(STEP_SECONDS_MAX)).isTrue();
        signal("STOP", suspended.process);

        awaitSuccessOf("node", "drain", otherThan(before), "--context", "playground");
        succeed("node", "undrain", otherThan(before), "--context", "playground");
        awaitSuccessOf("consul", "enable", "--yes", "--context", SINGLE_NODE);

        signal("CONT", suspended.process);
        proxy.open();
        assertThat(suspended.awaitExit()).as(suspended.output()).isEqualTo(LOCKED);
        assertThat(suspended.output()).contains("is no longer valid");
        assertThat(leaderId()).isEqualTo(before);
        assertThat(succeed("audit", "list", "--cluster", "--context", "playground")
                        .out())
                .contains("LEASE_LOST");
        assertThat(succeed("audit", "list", "--local", "--context", SINGLE_NODE).out())
                .as("of pid %s", killed.process.pid())
                .contains("not ended");
    }

    /** Kills a process that holds the lease, and asserts that its lease still blocks the next operation. */
    private static Running killLeaseHolder(String cluster, GatedProxy gate) throws Exception {
        gate.close(leaderUrl(cluster));
        Running killed = startVia(gate, List.of("leader", "transfer"));
        assertThat(gate.awaitAChange(STEP_SECONDS_MAX)).isTrue();
        killed.process.destroyForcibly().waitFor();

        CtlRun atOnce = ctl("leader", "transfer", "--context", cluster);
        assertThat(atOnce.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(atOnce.err()).contains("pid " + killed.process.pid() + " holds lease", "expires in");
        assertThat(succeed("lease", "show", "--context", cluster).out()).contains("pid " + killed.process.pid());
        return killed;
    }

    /** A transfer to the current leader would return without acquiring the lease. */
    private static String otherThan(String leader) {
        return leader.equals("node1") ? "node2" : "node1";
    }

    private static final class Running {
        private final Process process;
        private final Path output;

        Running(Process process, Path output) {
            this.process = process;
            this.output = output;
        }

        String output() throws IOException {
            return Files.readString(output, StandardCharsets.UTF_8);
        }

        int awaitExit() throws Exception {
            assertThat(process.waitFor(STEP_SECONDS_MAX, TimeUnit.SECONDS))
                    .as(output())
                    .isTrue();
            return process.exitValue();
        }
    }

    private static Running awaitFirstExit(List<Running> both) throws Exception {
        java.util.concurrent.CompletableFuture.anyOf(
                        both.get(0).process.onExit(), both.get(1).process.onExit())
                .get(STEP_SECONDS_MAX, TimeUnit.SECONDS);
        return both.get(0).process.isAlive() ? both.get(1) : both.get(0);
    }

    private void awaitSuccessOf(String... command) throws InterruptedException {
        Await.that(String.join(" ", command), EXPIRY_MAX, () -> {
            CtlRun run = ctl(command);
            assertThat(run.code()).as(run.err()).isIn(ExitCode.OK, ExitCode.LOCKED);
            return run.code() == ExitCode.OK;
        });
    }

    private static String leaderUrl(String cluster) throws IOException {
        succeed("wait", "--for=leader", "--timeout", "1m", "--context", cluster);
        return Json.mapper()
                .readTree(succeed("leader", "show", "-o", "json", "--context", cluster)
                        .out())
                .path("http")
                .asText();
    }

    private String leaderId() {
        return succeed("leader", "show", "-o", "name", "--context", "playground")
                .out()
                .strip();
    }

    private static Running startVia(GatedProxy gate, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PROGRAM, "--endpoints", gate.url()));
        command.addAll(arguments);
        Path output = home.resolve("said" + ++started);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        builder.environment().put("RAFTKVCTL_TIMEOUT", TIMEOUT);
        builder.environment().put("RAFTKVCTL_JAVA_OPTS", "-Draftkv.leaseSeconds=" + LEASE_SECONDS);
        return new Running(builder.start(), output);
    }

    private static void signal(String name, Process process) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private static CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", AGENT.toString())
                .environment("RAFTKVCTL_TIMEOUT", TIMEOUT)
                .run(arguments);
    }
}
