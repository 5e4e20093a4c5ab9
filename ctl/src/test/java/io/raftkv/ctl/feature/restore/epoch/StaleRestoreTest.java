package io.raftkv.ctl.feature.restore.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.run.RestoreParameters;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.ctl.testing.NoOpStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Resumes and aborts a restore that was planned in epoch 1, after the hosts have changed. */
final class StaleRestoreTest {
    private static final String ID = "9f2c";
    private static final List<String> NODES = List.of("node1", "node2");
    private static final List<String> STEPS = List.of(
            "node1: unpack the archive beside its data",
            "stop node1, node2",
            "node2: set its data aside",
            "node1: set its data aside, put the archive in its place",
            "start node1: it founds a new epoch from the archive",
            "start node2: it joins and receives the data",
            "wait until all 2 nodes have a vote and have caught up");

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;
    private final List<RestoreDestination> destinations = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(2);
        hosts = FakeHosts.in(home);
        List<String> add = new ArrayList<>(List.of("context", "add", "prod"));
        for (int i = 1; i <= 2; i++) {
            hosts.start(i, "inactive");
            add.addAll(List.of(
                    "--node",
                    "id=node" + i + ",http=" + cluster.node(i).url() + ",ssh=host" + i + ",data_dir=" + hosts.data(i)));
            destinations.add(new RestoreDestination(
                    "node" + i,
                    hosts.data(i).toString(),
                    hosts.data(i) + ".backup.1",
                    true,
                    new HostState(1, "a", 0, null)));
        }
        assertThat(run(add.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKVCTL_SSH", hosts.ssh())
                .environment("XDG_STATE_HOME", home.toString())
                .run(arguments);
    }

    private Operation interruptAfter(int steps) throws IOException {
        RestoreParameters parameters = new RestoreParameters(
                "/backup/a.tar.gz",
                List.of(),
                null,
                new RestorePointSummary("7f3a", 1, 100, 1000, "00", 7, 0, List.of()),
                null,
                "prod",
                destinations,
                0,
                null,
                null,
                null,
                false);
        Procedure procedure = Procedure.ofContext(
                "restore",
                "Restore prod",
                "prod",
                null,
                parameters,
                STEPS.stream().<Step>map(NoOpStep::new).toList(),
                List.of());
        try (LockedOperation open = OperationRunner.store(Map.of("XDG_STATE_HOME", home.toString()))
                .begin(procedure, ID, "prod", new OperatorIdentity("eva", null, "ops1", null), "test")) {
            for (int step = 1; step <= steps; step++) {
                open.append(new JournalRecord.Intended(step, 1));
                open.append(new JournalRecord.Done(step, false, 1));
            }
            return open.operation();
        }
    }

    private void assertRefused(String reason) throws IOException {
        for (CtlRun run : List.of(run("op", "resume", ID), run("op", "abort", ID, "--yes"))) {
            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err()).contains(reason, "op abort --as-it-stands " + ID);
        }
        assertThat(hosts.calls()).doesNotContain(" stop ", " start ");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void shouldRefuseAfterAnotherRestore(int steps) throws IOException {
        interruptAfter(steps);
        Files.writeString(
                Files.createDirectories(hosts.data(1).resolve("raft")).resolve("identity"),
                "{\"identity\":{\"epoch\":77,\"foundings\":[{}]}}");

        assertRefused("node1 is in epoch 77");
    }

    @Test
    void shouldLeaveAHostThatWaitsForAnotherOperationStopped() throws IOException {
        interruptAfter(2);
        Files.writeString(
                Files.createDirectories(home.resolve("host2/units/raftkv.service.d"))
                        .resolve(StartGuard.FILE_NAME),
                new StartGuard(StartGuard.Purpose.JOIN, "77aa").description());

        assertThat(run("node", "start", "node2").err()).contains("waiting for a join", "op resume 77aa");
        assertRefused("node2 is waiting for operation 77aa");
    }

    @ParameterizedTest
    @CsvSource({
        "4, node1, then: AGAIN",
        "4, node2, then: AGAIN",
        "5, node1, acknowledged since it started",
        "5, node2, then: raftkvctl doctor",
        "6, node1, then: raftkvctl doctor"
    })
    void shouldAdviseStartingOverOnlyIfNoRemainingNodeHasNewWrites(int steps, String lost, String ending)
            throws IOException {
        // The first steps of STEPS are done, and AGAIN represents the command that repeats the restore.
        assertThat(new LostNodeRemedy(interruptAfter(steps), NODES, List.of(lost))
                        .advise(ActionKind.RESTORE.run("AGAIN"))
                        .orElseThrow()
                        .text())
                .endsWith(ending);
    }
}
