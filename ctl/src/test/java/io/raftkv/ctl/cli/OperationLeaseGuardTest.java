package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a multi-step operation holds the operation lease, a cluster-wide lock, while it changes the cluster, and
 * stops if it loses the lease. Each completed step adds its name to {@code marks}.
 */
@Tag("slow")
final class OperationLeaseGuardTest {
    private static final String ID = "9f2c";
    private static final LeasePolicy OPTIONAL_IF_CLUSTER_IS_DOWN = new LeasePolicy(step -> true, true, true);

    @TempDir
    private Path home;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final TreeSet<String> marks = new TreeSet<>();
    private final List<Runnable> actions = new ArrayList<>();
    private Runnable precondition = () -> {};
    private LeasePolicy leasePolicy = LeasePolicy.ALL_STEPS;
    private FakeCluster cluster;
    private Invocation invocation;
    private OperationRunner operationRunner;

    @BeforeEach
    void start() throws IOException {
        cluster = FakeCluster.of(3);
        startNewProcess();
    }

    @AfterEach
    void stop() {
        invocation.close();
        cluster.close();
    }

    /** Simulates a new raftkvctl process of the same user. */
    private void startNewProcess() {
        PrintStream err = new PrintStream(output, true, StandardCharsets.UTF_8);
        Console console = new Console(new ByteArrayInputStream(new byte[0]), err, err, false, false, false);
        invocation = new Invocation(
                ExtensionRegistry.EMPTY,
                new GlobalOptions(),
                Map.of("RAFTKVCTL_ENDPOINTS", cluster.endpoints(), "XDG_STATE_HOME", home.toString()),
                new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false));
        operationRunner = new OperationRunner(invocation);
    }

    @Test
    void shouldHoldLeaseUnderOperationIdForAllStepsAndReleaseIt() throws IOException {
        List<String> holding = new ArrayList<>();
        addStep(() -> holding.add(cluster.lease().holder().operation()));
        addStep(() -> invocation.client().transfer(Optional.of("node2")));

        execute();

        assertThat(holding).containsExactly("Change everything (operation 9f2c)");
        assertThat(cluster.lease().isHeld()).isFalse();
        assertThat(marks).hasSize(2);
    }

    @Test
    void shouldNotStartIfARoleHasChangedSinceThePlanWasConfirmed() throws IOException {
        invocation.clusterProbe().collect();
        invocation.onPlanned(true);
        cluster.node(2).nonvoter();
        addStep(() -> {});

        assertThatThrownBy(this::execute).isInstanceOf(PlanChangedException.class);

        assertThat(operationRunner.store().list()).isEmpty();
        assertThat(marks).isEmpty();
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @Test
    void shouldNotStartWhileAnotherOperationHoldsLease() throws IOException {
        cluster.lease().heldBy("alice@ops1 pid 4711", "upgrade run");
        addStep(() -> {});

        assertThatThrownBy(this::execute)
                .hasMessageContaining("alice@ops1 pid 4711 holds lease 1 for 'upgrade run'")
                .extracting(e -> ((CtlException) e).exitCode())
                .isEqualTo(ExitCode.LOCKED);

        assertThat(operationRunner.store().list()).isEmpty();
        assertThat(marks).isEmpty();
    }

    @Test
    void shouldStopResumablyBetweenStepsWhenLeaseIsLost() throws IOException {
        addStep(() -> cluster.lease().heldBy("bob@ops2 pid 3", "remove node3"));
        addStep(() -> {});

        assertThatThrownBy(this::execute)
                .hasMessageContaining("operation 9f2c lost its lease and stopped before 'step 2'")
                .extracting(e -> ((CtlException) e).remedy().orElseThrow())
                .asString()
                .contains("raftkvctl lease show", "raftkvctl op resume 9f2c");
        assertThat(marks).containsExactly("step 1");
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("operation 9f2c is not finished");
        assertThat(cluster.lease().holder().holder()).isEqualTo("bob@ops2 pid 3");

        assertThatThrownBy(this::resume).hasMessageContaining("bob@ops2 pid 3 holds lease");
        assertThat(marks).hasSize(1);
        assertThat(state()).isEqualTo(OperationState.INTERRUPTED);
    }

    @Test
    void shouldResumeImmediatelyWithLeaseOfKilledProcess() throws IOException {
        addStep(() -> {});
        addStep(() -> {
            throw new Killed();
        });
        assertThatThrownBy(this::execute).isInstanceOf(Killed.class);
        cluster.lease()
                .heldBy(
                        "alice@ops1 pid 1 journal " + operationRunner.store().owner(),
                        "Change everything (operation 9f2c)");
        actions.set(1, () -> {});
        startNewProcess();

        resume();

        assertThat(state()).isEqualTo(OperationState.DONE);
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    /** The process is killed before its first step has any effect, so the abort only has to release the lease. */
    @Test
    void shouldReleaseLeaseOfKilledProcessOnAbort() throws IOException {
        addStep(() -> {});
        precondition = () -> {
            throw new Killed();
        };
        assertThatThrownBy(this::execute).isInstanceOf(Killed.class);
        cluster.lease()
                .heldBy(
                        "alice@ops1 pid 1 journal " + operationRunner.store().owner(),
                        "Change everything (operation 9f2c)");
        startNewProcess();

        try (LockedOperation open = operationRunner.store().open(ID, message -> {})) {
            operationRunner.abort(new Kind(), open);
        }

        assertThat(state()).isEqualTo(OperationState.ABORTED);
        assertThat(cluster.lease().isHeld()).isFalse();

        // Simulates an abort that was killed just before it released the lease.
        cluster.lease()
                .heldBy(
                        "alice@ops1 pid 2 journal " + operationRunner.store().owner(),
                        "Change everything (operation 9f2c)");
        startNewProcess();
        try (LockedOperation open = operationRunner.store().open(ID, message -> {})) {
            operationRunner.abort(new Kind(), open);
        }
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @Test
    void shouldNotTakeTheLeaseOfAnotherOperationOfTheSameUser() throws IOException {
        addStep(() -> {
            throw new Killed();
        });
        assertThatThrownBy(this::execute).isInstanceOf(Killed.class);
        cluster.lease()
                .heldBy(
                        "alice@ops1 pid 1 journal " + operationRunner.store().owner(),
                        "Change everything (operation aaaa)");
        startNewProcess();

        assertThatThrownBy(this::resume).hasMessageContaining("operation aaaa");
        assertThat(marks).isEmpty();
    }

    @Test
    void shouldWarnAndRunWithoutLeaseWhenClusterIsDown() throws IOException {
        leasePolicy = OPTIONAL_IF_CLUSTER_IS_DOWN;
        cluster.close();
        addStep(() -> {});
        addStep(() -> {});

        execute();

        assertThat(output.toString(StandardCharsets.UTF_8)).containsOnlyOnce("continuing without a lease: ");
        assertThat(marks).hasSize(2);
    }

    /** Some operations stop the nodes, and the lease cannot be renewed without a quorum. */
    @Test
    void shouldContinueWithoutLeaseWhenClusterStops() throws IOException {
        leasePolicy = OPTIONAL_IF_CLUSTER_IS_DOWN;
        addStep(cluster::close);
        addStep(() -> {});

        execute();

        assertThat(output.toString(StandardCharsets.UTF_8)).containsOnlyOnce("continuing without a lease: ");
        assertThat(marks).hasSize(2);
    }

    @Test
    void shouldNotStartWithoutLeaseWhenRunningClusterIsRequired() {
        cluster.close();
        addStep(() -> {});

        assertThatThrownBy(this::execute).isInstanceOf(CtlException.class);
        assertThat(marks).isEmpty();
    }

    @Test
    void shouldStopIfAnotherProcessTakesTheLeaseDuringAStepThatRunsWithoutIt() throws IOException {
        leasePolicy = new LeasePolicy(step -> step != 2, true, false);
        List<Long> numbers = new ArrayList<>();
        addStep(() -> numbers.add(cluster.lease().number()));
        addStep(() -> cluster.lease().heldBy("bob@ops2 pid 3", "of the epoch before"));
        addStep(() -> {});

        assertThatThrownBy(this::execute).hasMessageContaining("bob@ops2");
        assertThat(marks).containsExactly("step 1", "step 2");
    }

    /** Simulates a killed process, which does not release its lease. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private void addStep(Runnable action) {
        actions.add(action);
    }

    private Operation execute() throws IOException {
        return operationRunner.execute(new Kind(), procedure(), ID);
    }

    private void resume() throws IOException {
        try (LockedOperation open = operationRunner.store().open(ID, message -> {})) {
            operationRunner.resume(new Kind(), open);
        }
    }

    private OperationState state() throws IOException {
        return operationRunner.store().read(ID).state();
    }

    private Procedure procedure() {
        List<Step> steps = new ArrayList<>();
        for (int i = 1; i <= actions.size(); i++) {
            steps.add(new MarkStep("step " + i, i - 1));
        }
        return new Procedure(
                "change",
                "Change everything",
                "context endpoints",
                Optional.empty(),
                Json.mapper().createObjectNode(),
                steps,
                List.of());
    }

    private final class MarkStep implements Step {
        private final String name;
        private final int action;

        MarkStep(String name, int action) {
            this.name = name;
            this.action = action;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isComplete() {
            return marks.contains(name);
        }

        @Override
        public void requireReady() {
            precondition.run();
        }

        @Override
        public void execute(ProgressListener listener) {
            actions.get(action).run();
            marks.add(name);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            marks.remove(name);
            return UndoResult.UNDONE;
        }
    }

    private final class Kind extends OperationKind<JsonNode> {
        Kind() {
            super("change", JsonNode.class);
        }

        @Override
        public LeasePolicy lease(JsonNode parameters) {
            return leasePolicy;
        }

        @Override
        public Procedure rebuild(Operation operation) {
            return procedure();
        }

        @Override
        public CommandReport report(Operation done) {
            return CommandReport.of("Changed", Map.of());
        }
    }
}
