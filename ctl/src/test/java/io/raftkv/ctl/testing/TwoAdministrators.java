package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.OperationTakeover;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import picocli.CommandLine;

/**
 * Two workstations that share only a cluster and its hosts. Each has its own state directory and its own name for the
 * context. The cluster's agents are fakes that store records and grant the operation lease.
 */
public final class TwoAdministrators implements AutoCloseable {
    public static final String ID = "9f2c41d7";
    public static final String FIRST = "prod";
    public static final String SECOND = "production";

    public final FakeCluster agents = FakeCluster.of(3);
    public final Map<String, String> environment = new HashMap<>();
    public final Path directory;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Function<Invocation, OperationKind<?>> kind;
    private Function<NodeEntry, Optional<HostService>> services = node -> Optional.empty();

    public TwoAdministrators(Path parent, Function<Invocation, OperationKind<?>> kind) throws IOException {
        this.directory = Files.createTempDirectory(parent, "team");
        this.kind = kind;
        agents.records().caller("admin", Role.ADMIN);
    }

    /** A point at which the first workstation is lost: in the given step, before or after the action's effect. */
    public record Loss(int step, boolean afterEffect) {}

    /** Runs a scenario with a loss before and after the effect of each step. */
    public static void forEachLoss(int steps, ThrowingConsumer<Loss> scenario) {
        assertThat(IntStream.rangeClosed(1, steps)
                        .boxed()
                        .flatMap(step -> Stream.of(new Loss(step, false), new Loss(step, true))))
                .allSatisfy(scenario);
    }

    public void manageServices(Function<NodeEntry, HostService> service) {
        services = service.andThen(Optional::of);
    }

    public List<NodeEntry> inventory() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(
                        i -> NodeEntry.local("node" + i, agents.node(i).url(), directory.resolve("host" + i + "/data")))
                .toList();
    }

    /** Runs one command of the administrator who uses this context. */
    public void as(String context, ThrowingConsumer<Invocation> command) {
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Map<String, String> variables = new HashMap<>(environment);
        Stream.of("HOME", "XDG_STATE_HOME", "XDG_CONFIG_HOME")
                .forEach(name -> variables.put(name, directory.resolve(context).toString()));
        try (Invocation invocation = new Invocation(
                new ExtensionRegistry(services, each -> List.of(kind.apply(each)), null),
                new GlobalOptions(),
                variables,
                new Output(
                        new Console(InputStream.nullInputStream(), stream, stream, false, false, false),
                        OutputFormat.TABLE,
                        Verbosity.NORMAL,
                        false))) {
            Context stored = Context.of(
                            context, inventory().stream().map(NodeEntry::http).toList())
                    .withNodes(inventory());
            invocation
                    .contextStore()
                    .writable()
                    .with(stored)
                    .withCurrent(context)
                    .save();
            invocation.changeOptions(CommandLine.populateCommand(new ChangeOptions(), "--yes"));
            command.accept(invocation);
        }
    }

    public String output() {
        return output.toString(StandardCharsets.UTF_8);
    }

    /** Starts an operation on the first workstation and loses it. Its leases have expired on return. */
    public void interrupt(Object parameters, Loss loss) {
        assertThatThrownBy(() -> as(FIRST, invocation -> {
                    Procedure procedure = plan(invocation, parameters, ID);
                    List<Step> steps = new ArrayList<>(procedure.steps());
                    steps.set(loss.step() - 1, new FatalStep(steps.get(loss.step() - 1), loss.afterEffect()));
                    new OperationRunner(invocation)
                            .execute(
                                    kind.apply(invocation),
                                    new Procedure(
                                            procedure.kind(),
                                            procedure.title(),
                                            procedure.subject(),
                                            procedure.clusterId(),
                                            procedure.parameters(),
                                            steps,
                                            List.of()),
                                    ID);
                }))
                .hasRootCauseInstanceOf(SimulatedCluster.Killed.class);
    }

    /** Runs a new operation to its end. */
    public void run(String context, Object parameters, String id) {
        as(
                context,
                invocation -> new OperationRunner(invocation)
                        .execute(kind.apply(invocation), plan(invocation, parameters, id), id));
    }

    private Procedure plan(Invocation invocation, Object parameters, String id) throws IOException {
        Procedure empty = Procedure.ofContext("", "", "", null, parameters, List.of(new NoOpStep("")), List.of());
        return kind.apply(invocation)
                .rebuild(Operation.begin(Begun.of(empty, id, "", null, "", 0, Optional.empty(), Optional.empty())));
    }

    public static OperationTakeover takeover(Invocation invocation) {
        return new OperationTakeover(invocation);
    }

    /** Runs {@code op abort} for another administrator's operation. */
    public static void abort(Invocation invocation, Operation recorded) throws IOException {
        takeover(invocation).abort(recorded, ended -> ExitCode.OK).run();
    }

    public static Operation recorded(Invocation invocation) {
        return new OperationCatalog(invocation).require(ID).operation();
    }

    /** Runs {@code op resume} on the second workstation. */
    public void resumeAsSecond() {
        as(
                SECOND,
                invocation -> takeover(invocation)
                        .resume(recorded(invocation), done -> CommandReport.of("Resumed", Map.of()))
                        .run());
    }

    /** Repeats the command on the second workstation. */
    public void repeatAsSecond(Function<Invocation, Adoption> inputs) {
        as(
                SECOND,
                invocation -> Change.takeOverOr(
                                invocation,
                                kind.apply(invocation),
                                inputs.apply(invocation),
                                () -> fail("no operation is unfinished"))
                        .run());
    }

    /** Runs {@code op resume} or {@code op abort} on the first workstation, which has returned. */
    public void continueAsFirst(boolean abort) {
        as(FIRST, invocation -> {
            OperationRunner runner = new OperationRunner(invocation);
            try (LockedOperation open = runner.store().open(ID, message -> {})) {
                takeover(invocation).reclaim(open, true);
                if (abort) {
                    runner.abort(kind.apply(invocation), open);
                } else {
                    runner.resume(kind.apply(invocation), open);
                }
            }
        });
    }

    /** Checks that all steps are recorded as done, and that the first workstation can no longer undo them. */
    public void assertFinished(int steps) {
        as(
                "third",
                invocation -> assertThat(recorded(invocation).steps())
                        .hasSize(steps)
                        .allMatch(step -> step.progress() == StepPhase.DONE));
        assertThatThrownBy(() -> continueAsFirst(true)).hasMessageContaining("has ended: done");
    }

    /** Replaces text in the cluster's record, as any client of an unsecured cluster can. */
    public void alterRecord(String original, String replacement) throws IOException {
        String record = Json.text(agents.records().all().get("operation/" + ID).value());
        assertThat(record).contains(original);
        agents.records().put("operation/" + ID, Json.mapper().readTree(record.replace(original, replacement)));
    }

    @Override
    public void close() {
        agents.close();
    }

    private record FatalStep(Step step, boolean afterEffect) implements Step {
        @Override
        public String name() {
            return step.name();
        }

        @Override
        public boolean isComplete() {
            return false;
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            if (afterEffect && !step.isComplete()) {
                step.execute(listener);
            }
            throw new SimulatedCluster.Killed();
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            return step.undo(listener);
        }
    }
}
