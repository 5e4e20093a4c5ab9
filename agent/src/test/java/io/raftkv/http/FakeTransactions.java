package io.raftkv.http;

import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.TransactionStep;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Transactions and views over the real state machine, which fail or wait together with a {@link FakeKv}. */
final class FakeTransactions implements TransactionService {
    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final FakeKv kv;
    private long logIndex;

    FakeTransactions(FakeKv kv) {
        this.kv = kv;
    }

    synchronized Optional<ConsulRecord> settings() {
        return ConsulRecord.read(state);
    }

    synchronized CommandResult apply(Command command) {
        List<Command> commands = List.of(command);
        ClockReading clock = CommandGroup.needClock(commands) ? new ClockReading(1, 0) : null;
        return machine.apply(new LogPosition(1, ++logIndex), new CommandGroup(0, clock, commands))
                .results()
                .get(0);
    }

    private synchronized KeySpaceReader view() {
        return state.copy();
    }

    @Override
    public <T> CompletableFuture<T> lookUp(ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return consistency == ReadConsistency.STALE
                ? CompletableFuture.completedFuture(view()).thenApply(query)
                : kv.before.get().thenApply(caughtUp -> query.apply(view()));
    }

    @Override
    public <T> CompletableFuture<T> scan(ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return lookUp(consistency, query);
    }

    @Override
    public CompletableFuture<CommandResult> transact(List<TransactionStep> steps, RequestTrace trace) {
        return kv.beforeWrites.get().thenApply(committed -> apply(new Command.Transaction(steps)));
    }
}
