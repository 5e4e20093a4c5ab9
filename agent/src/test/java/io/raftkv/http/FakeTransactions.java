package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.StalenessMeter;
import io.raftkv.node.TransactionService;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Transactions and views over the real state machine, which fail or wait together with a {@link FakeKv}. */
public final class FakeTransactions implements TransactionService {
    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final FakeKv kv;
    private final StalenessMeter staleness = new StalenessMeter(CompletableFuture::new, System::nanoTime);
    private long logIndex;

    /** Delays or fails a scan after its view has been opened. */
    public volatile Supplier<CompletableFuture<?>> beforeScan = () -> CompletableFuture.completedFuture(null);

    volatile boolean diskFull;
    /** Whether etcd transactions lose their results, as they do when concurrent writes return too many values. */
    volatile boolean discardsResults;

    public FakeTransactions(FakeKv kv) {
        this.kv = kv;
    }

    synchronized Optional<ConsulRecord> settings() {
        return ConsulRecord.read(state);
    }

    synchronized Optional<RevisionsRecord> revisions() {
        return RevisionsRecord.read(state);
    }

    synchronized StateHeader header() {
        return state.header();
    }

    public synchronized CommandResult apply(Command command) {
        List<Command> commands = List.of(command);
        ClockReading clock = CommandGroup.needClock(commands) ? new ClockReading(1, 0) : null;
        return machine.apply(new LogPosition(1, ++logIndex), new CommandGroup(0, clock, commands))
                .results()
                .get(0);
    }

    public void set(String key, String value) {
        apply(new Command.Transaction(List.of(new TransactionStep(
                StepType.SET, Bytes.utf8(key), Bytes.utf8(value), 0, 0, TransactionStep.NO_SESSION))));
    }

    public int openViews() {
        return state.openViews();
    }

    private synchronized KeySpaceView view() {
        return state.view();
    }

    @Override
    public CompletableFuture<KeySpaceView> openView(ReadConsistency consistency) {
        return consistency == ReadConsistency.STALE
                ? CompletableFuture.completedFuture(view())
                : kv.before.get().thenApply(caughtUp -> view());
    }

    @Override
    public <T> CompletableFuture<T> lookUp(ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return openView(consistency).thenApply(view -> {
            try (view) {
                return query.apply(view);
            }
        });
    }

    @Override
    public <T> CompletableFuture<T> scan(
            WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return openView(consistency)
                .thenCompose(view -> scan(memory, view, query).whenComplete((result, failure) -> view.close()));
    }

    @Override
    public <T> CompletableFuture<T> scan(WorkingMemory memory, KeySpaceView view, Function<KeySpaceReader, T> query) {
        return beforeScan.get().thenApply(ready -> query.apply(view));
    }

    @Override
    public StalenessMeter staleness() {
        return staleness;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command, boolean grows, RequestTrace trace) {
        if (grows && diskFull) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_SPACE, "the disk is full"));
        }
        return kv.beforeWrites.get().thenApply(committed -> {
            CommandResult result = apply(command);
            return discardsResults && result instanceof CommandResult.Branched branched
                    ? branched.withoutResults()
                    : result;
        });
    }
}
