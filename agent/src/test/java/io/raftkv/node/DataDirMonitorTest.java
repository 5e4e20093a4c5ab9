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

/** When a node believes that its files are gone, and what it does then. */
final class DataDirMonitorTest {
    private boolean there = true;
    private IOException unknown;
    private boolean safe = true;
    private final List<HealthProblem> left = new ArrayList<>();
    private final DataDirMonitor files =
            new DataDirMonitor("node2", Path.of("/var/lib/raftkv"), this::areThere, () -> safe, left::add);
    private final List<Throwable> fatal = new ArrayList<>();
    private int stops;
    private final Consumer<Throwable> failures = files.engineFailureHandler(fatal::add, () -> stops++);

    private boolean areThere() throws IOException {
        if (unknown != null) {
            throw unknown;
        }
        return there;
    }

    private void look(int times) {
        for (int i = 0; i < times; i++) {
            files.check();
        }
    }

    @Test
    void shouldLeaveClusterOnceWhenOtherNodesAreSafe() {
        there = false;
        look(20);

        assertThat(files.isLossConfirmed()).isTrue();
        assertThat(left).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo(HealthProblem.FILES_DELETED);
            assertThat(problem.text())
                    .contains("/var/lib/raftkv")
                    .contains("do not restart it")
                    .contains("raftkvctl replace node2");
        });
        assertThat(files.problem()).as("said by the fence from now on").isEmpty();
    }

    @Test
    void shouldDelayLeavingSoOtherNodesCanDetectDeletion() {
        there = false;
        look(2);
        assertThat(files.isLossConfirmed()).isTrue();
        look(2);
        assertThat(left).isEmpty();
        look(1);
        assertThat(left).hasSize(1);
    }

    /** As while the log starts over, or a disk fails for a moment. */
    @Test
    void shouldIgnoreSingleMissedCheckAndIoErrors() {
        for (int i = 0; i < 10; i++) {
            there = false;
            look(1);
            there = true;
            look(1);
        }
        unknown = new IOException("Input/output error");
        look(10);

        assertThat(files.isLossConfirmed()).isFalse();
        assertThat(left).isEmpty();
    }

    @Test
    void shouldStopOnlyTheEngineWhenItFailsOnDeletedFiles() {
        there = false;
        safe = false;
        failures.accept(new NoSuchFileException("state/000012.sst"));
        there = true;
        look(20);

        assertThat(stops).isEqualTo(1);
        assertThat(fatal).isEmpty();
        assertThat(files.problem())
                .hasValueSatisfying(problem -> assertThat(problem.text()).contains("kv get --stale"));

        safe = true;
        look(3);
        assertThat(left).hasSize(1);
    }

    @Test
    void shouldExitOnFailuresUnrelatedToDeletedFiles() {
        failures.accept(new IOException("Input/output error"));
        there = false;
        failures.accept(new InvariantViolation("broken"));
        failures.accept(new EngineHangsException("hangs", new StackTraceElement[0]));
        failures.accept(new FsyncFailedException(Path.of("1.wal"), new IOException("Input/output error")));
        unknown = new IOException("Input/output error");
        failures.accept(unknown);

        assertThat(fatal).hasSize(5);
        assertThat(stops).isZero();
    }

    @Test
    void shouldKeepRunningUntilOtherNodesAreSafe() {
        there = false;
        safe = false;
        look(20);
        assertThat(left).isEmpty();
        assertThat(files.problem())
                .hasValueSatisfying(problem ->
                        assertThat(problem.text()).contains("do not restart it").contains("raftkvctl kv export"));

        safe = true;
        look(3);
        assertThat(left).hasSize(1);
    }
}
