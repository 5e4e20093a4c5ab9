package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.raft.EngineHangsException;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests when a node concludes that its data files were deleted, and how it reacts. Two consecutive failed checks
 * confirm the loss. Every third check after that, the node leaves the cluster if the others are safe without it.
 */
final class DataDirMonitorTest {
    private boolean filesExist = true;
    private IOException checkFailure;
    private boolean othersAreSafe = true;
    private final List<HealthProblem> leaveReasons = new ArrayList<>();
    private final DataDirMonitor monitor = new DataDirMonitor(
            "node2", Path.of("/var/lib/raftkv"), this::checkFilesExist, () -> othersAreSafe, leaveReasons::add);
    private final List<Throwable> fatal = new ArrayList<>();
    private int engineStops;
    private final Consumer<Throwable> failures = monitor.engineFailureHandler(fatal::add, () -> engineStops++);

    private boolean checkFilesExist() throws IOException {
        if (checkFailure != null) {
            throw checkFailure;
        }
        return filesExist;
    }

    private void runChecks(int times) {
        for (int i = 0; i < times; i++) {
            monitor.check();
        }
    }

    @Test
    void shouldLeaveClusterOnceWhenOtherNodesAreSafe() {
        filesExist = false;
        runChecks(20);

        assertThat(monitor.isLossConfirmed()).isTrue();
        assertThat(leaveReasons).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo(HealthProblem.FILES_DELETED);
            assertThat(problem.text())
                    .contains("/var/lib/raftkv")
                    .contains("do not restart it")
                    .contains("raftkvctl replace node2");
        });
        assertThat(monitor.problem())
                .as("the fence reports the problem after the node has left")
                .isEmpty();
    }

    @Test
    void shouldDelayLeavingSoOtherNodesCanDetectDeletion() {
        filesExist = false;
        runChecks(2);
        assertThat(monitor.isLossConfirmed()).isTrue();
        runChecks(2);
        assertThat(leaveReasons).isEmpty();
        runChecks(1);
        assertThat(leaveReasons).hasSize(1);
    }

    /** Files can be missing briefly while the log is reset, and a disk can fail transiently. */
    @Test
    void shouldIgnoreSingleMissedCheckAndIoErrors() {
        for (int i = 0; i < 10; i++) {
            filesExist = false;
            runChecks(1);
            filesExist = true;
            runChecks(1);
        }
        checkFailure = new IOException("Input/output error");
        runChecks(10);

        assertThat(monitor.isLossConfirmed()).isFalse();
        assertThat(leaveReasons).isEmpty();
    }

    @Test
    void shouldStopOnlyTheEngineWhenItFailsOnDeletedFiles() {
        filesExist = false;
        othersAreSafe = false;
        failures.accept(new NoSuchFileException("state/000012.sst"));
        filesExist = true;
        runChecks(20);

        assertThat(engineStops).isEqualTo(1);
        assertThat(fatal).isEmpty();
        assertThat(monitor.problem())
                .hasValueSatisfying(problem -> assertThat(problem.text()).contains("kv get --stale"));

        othersAreSafe = true;
        runChecks(3);
        assertThat(leaveReasons).hasSize(1);
    }

    @Test
    void shouldExitOnFailuresUnrelatedToDeletedFiles() {
        failures.accept(new IOException("Input/output error"));
        filesExist = false;
        failures.accept(new InvariantViolation("broken"));
        failures.accept(new EngineHangsException("hangs", new StackTraceElement[0]));
        failures.accept(new FsyncFailedException(Path.of("1.wal"), new IOException("Input/output error")));
        checkFailure = new IOException("Input/output error");
        failures.accept(checkFailure);

        assertThat(fatal).hasSize(5);
        assertThat(engineStops).isZero();
    }

    @Test
    void shouldKeepRunningUntilOtherNodesAreSafe() {
        filesExist = false;
        othersAreSafe = false;
        runChecks(20);
        assertThat(leaveReasons).isEmpty();
        assertThat(monitor.problem())
                .hasValueSatisfying(problem ->
                        assertThat(problem.text()).contains("do not restart it").contains("raftkvctl kv export"));

        othersAreSafe = true;
        runChecks(3);
        assertThat(leaveReasons).hasSize(1);
    }
}
