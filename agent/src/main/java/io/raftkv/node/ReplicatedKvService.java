package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.limit.Client;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.RequestPhase;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.RaftEngine;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves a running node's data space. Writes go through the log. Reads wait until this node has caught up and then
 * query the cache and the key space. Anything that may access the disk runs on {@code readers}, never on an engine
 * thread.
 */
final class ReplicatedKvService implements KvService, TransactionService {
    private final CommandSubmitter writer;
    private final WriteThrottle throttle;
    private final KeySpace keySpace;
    private final ReadCache cache;
    private final Supplier<Optional<ApiException>> servingError;
    private final BooleanSupplier consulEnabled;
    private final Supplier<Optional<ApiException>> diskSpaceError;
    private final LeaderTracker leaderTracker;
    private final Executor readers;
    private final Function<Client, Executor> scanners;
    private final Duration requestTimeout;
    private final ReadBarrier barrier;
    private final StalenessMeter staleness;

    /**
     * @param diskSpaceError supplies the error for writes that need disk space while there is none
     * @param readers a bounded pool that rejects tasks when its queue is full
     * @param scanners a separate pool for lists, so that a get never waits behind them
     */
    public ReplicatedKvService(
            RaftEngine engine,
            CommandSubmitter writer,
            WriteThrottle throttle,
            KeySpace keySpace,
            ReadCache cache,
            Supplier<Optional<ApiException>> servingError,
            BooleanSupplier consulEnabled,
            Supplier<Optional<ApiException>> diskSpaceError,
            LeaderTracker leaderTracker,
            Executor readers,
            Function<Client, Executor> scanners,
            Duration requestTimeout) {
        this.writer = writer;
        this.throttle = throttle;
        this.keySpace = keySpace;
        this.cache = cache;
        this.servingError = servingError;
        this.consulEnabled = consulEnabled;
        this.diskSpaceError = diskSpaceError;
        this.leaderTracker = leaderTracker;
        this.readers = readers;
        this.scanners = scanners;
        this.requestTimeout = requestTimeout;
        this.barrier = new ReadBarrier(engine, requestTimeout);
        this.staleness = new StalenessMeter(barrier::await, System::nanoTime);
    }

    @Override
    public CompletableFuture<Optional<StoredValue>> get(Bytes key, ReadConsistency consistency, RequestTrace trace) {
        Optional<ApiException> rejection = servingError.get();
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        return awaitConsistency(consistency, trace).thenCompose(ignored -> {
            StoredValue cached = cache.getIfPresent(key);
            if (cached != null) {
                trace.markCacheHit();
                return CompletableFuture.completedFuture(Optional.of(cached));
            }
            return read(
                    () -> Optional.ofNullable(
                            cache.get(key, missingKey -> keySpace.get(KeyNamespace.DATA, missingKey))),
                    readers);
        });
    }

    @Override
    public CompletableFuture<CommandResult> write(
            List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
        Optional<ApiException> rejection = servingError.get().or(() -> writeRejection(mutations));
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(new StacklessRejection(rejection.get()));
        }
        return submit(new Command.Write(KeyNamespace.DATA, conditions, mutations), trace);
    }

    @Override
    public CompletableFuture<ListPage> list(WorkingMemory memory, ListQuery query, ReadConsistency consistency) {
        return scan(
                memory, consistency, view -> ListPage.read(view, view.header().revision(), query));
    }

    @Override
    public <T> CompletableFuture<T> lookUp(ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return readView(consistency, query, readers);
    }

    @Override
    public <T> CompletableFuture<T> scan(
            WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return readView(consistency, view -> query.apply(metered(view, memory)), scanners.apply(memory.client()));
    }

    @Override
    public <T> CompletableFuture<T> scan(WorkingMemory memory, KeySpaceView view, Function<KeySpaceReader, T> query) {
        try {
            return read(() -> query.apply(metered(view, memory)), scanners.apply(memory.client()));
        } catch (ApiException overloaded) {
            return CompletableFuture.failedFuture(overloaded);
        }
    }

    @Override
    public CompletableFuture<KeySpaceView> openView(ReadConsistency consistency) {
        return readWhenConsistent(consistency, keySpace::view, readers);
    }

    @Override
    public StalenessMeter staleness() {
        return staleness;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command, boolean grows, RequestTrace trace) {
        Optional<ApiException> rejection =
                servingError.get().or(leaderTracker::notLeader).or(grows ? diskSpaceError : Optional::empty);
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(new StacklessRejection(rejection.get()));
        }
        return submit(command, trace);
    }

    private KeySpaceReader metered(KeySpaceReader view, WorkingMemory memory) {
        return new MeteredReader(view, key -> cache.get(key, view, keySpace), memory);
    }

    private CompletableFuture<CommandResult> submit(Command command, RequestTrace trace) {
        OptionalLong delayNanos = throttle.admit(command);
        if (delayNanos.isEmpty()) {
            return CompletableFuture.failedFuture(new ApiException(
                    ErrorCode.OVERLOADED,
                    "writes are throttled until the leader's snapshot ends: nothing was written"));
        }
        if (delayNanos.getAsLong() == 0) {
            return writer.submit(command, trace);
        }
        trace.add(RequestPhase.QUEUE, delayNanos.getAsLong());
        return new CompletableFuture<Command>()
                .completeOnTimeout(command, delayNanos.getAsLong(), TimeUnit.NANOSECONDS)
                .thenCompose(due -> writer.submit(due, trace));
    }

    private <T> CompletableFuture<T> readView(
            ReadConsistency consistency, Function<KeySpaceReader, T> query, Executor pool) {
        Supplier<T> onView = () -> {
            try (KeySpaceView view = keySpace.view()) {
                return query.apply(view);
            }
        };
        return readWhenConsistent(consistency, onView, pool);
    }

    private <T> CompletableFuture<T> readWhenConsistent(ReadConsistency consistency, Supplier<T> read, Executor pool) {
        Optional<ApiException> rejection = servingError.get();
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        return awaitConsistency(consistency, new RequestTrace()).thenCompose(ignored -> read(read, pool));
    }

    /** Runs a read on the pool, unless it has been queued for longer than the request timeout. */
    private <T> CompletableFuture<T> read(Supplier<T> read, Executor pool) {
        long queuedNanos = System.nanoTime();
        return CompletableFuture.supplyAsync(
                () -> {
                    if (System.nanoTime() - queuedNanos > requestTimeout.toNanos()) {
                        throw new ApiException(ErrorCode.TIMEOUT, "the read waited too long behind other reads");
                    }
                    return read.get();
                },
                pool);
    }

    private CompletableFuture<?> awaitConsistency(ReadConsistency consistency, RequestTrace trace) {
        if (consistency == ReadConsistency.STALE) {
            return CompletableFuture.completedFuture(null);
        }
        long startNanos = System.nanoTime();
        return barrier.await().handle((index, failure) -> {
            trace.add(RequestPhase.READ_INDEX, System.nanoTime() - startNanos);
            if (failure != null) {
                throw new CompletionException(leaderTracker.readFailure(failure));
            }
            return index;
        });
    }

    private Optional<ApiException> writeRejection(List<Mutation> mutations) {
        if (Mutation.anyFlagged(mutations) && !consulEnabled.getAsBoolean()) {
            return Optional.of(ConsulServices.notEnabled());
        }
        boolean grows = mutations.stream().anyMatch(Mutation.Put.class::isInstance);
        return leaderTracker.notLeader().or(grows ? diskSpaceError : Optional::empty);
    }

    /**
     * A {@link CompletionException} without a stack trace. A follower rejects every write before forwarding it, and
     * each future stage would otherwise wrap that failure and capture an unused stack trace.
     */
    private static final class StacklessRejection extends CompletionException {
        private static final long serialVersionUID = 1L;

        StacklessRejection(ApiException rejection) {
            super(rejection.getMessage(), rejection);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
