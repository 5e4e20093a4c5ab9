package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.Mutation;
import io.raftkv.http.recording.SlowOperationLog;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.metrics.ProposalFailure;
import io.raftkv.metrics.RaftMetrics;
import io.raftkv.metrics.StorageMetrics;
import io.raftkv.metrics.StorageOperation;
import io.raftkv.metrics.StorageOutcome;
import io.raftkv.metrics.UsageCounters;
import io.raftkv.node.KvService;
import io.raftkv.node.ListPage;
import io.raftkv.node.ListQuery;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Records metrics for key-value operations. Forwarded requests are counted on the node that serves them. */
public final class InstrumentedKvService implements KvService {
    private final KvService kv;
    private final StorageMetrics storage;
    private final RaftMetrics raft;
    private final UsageCounters usage;
    private final SlowOperationLog slow;

    public InstrumentedKvService(
            KvService kv, StorageMetrics storage, RaftMetrics raft, UsageCounters usage, SlowOperationLog slow) {
        this.kv = kv;
        this.storage = storage;
        this.raft = raft;
        this.usage = usage;
        this.slow = slow;
    }

    @Override
    public CompletableFuture<Optional<StoredValue>> get(Bytes key, ReadConsistency consistency, RequestTrace trace) {
        long start = System.nanoTime();
        return kv.get(key, consistency, trace).whenComplete((stored, failure) -> {
            recordOperation(
                    StorageOperation.GET, failure != null ? StorageOutcome.ERROR : outcome(stored, trace), start);
            record(trace);
        });
    }

    private static StorageOutcome outcome(Optional<StoredValue> stored, RequestTrace trace) {
        if (stored.isEmpty()) {
            return StorageOutcome.NOT_FOUND;
        }
        return trace.isCacheHit() ? StorageOutcome.CACHE_HIT : StorageOutcome.CACHE_MISS;
    }

    @Override
    public CompletableFuture<CommandResult> write(
            List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
        return recordWrite(
                operation(conditions, mutations), mutations, trace, () -> kv.write(conditions, mutations, trace));
    }

    /**
     * Runs a write and records its metrics.
     *
     * @param mutations empty for a transaction, whose result has the counts
     */
    public CompletableFuture<CommandResult> recordWrite(
            StorageOperation operation,
            List<Mutation> mutations,
            RequestTrace trace,
            Supplier<CompletableFuture<CommandResult>> write) {
        long start = System.nanoTime();
        raft.proposed();
        CompletableFuture<CommandResult> result;
        try {
            result = write.get();
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        return result.whenComplete((outcome, failure) -> {
            if (failure == null) {
                raft.committed();
                if (outcome instanceof CommandResult.Written written) {
                    countMutations(mutations, written, trace);
                } else if (outcome instanceof CommandResult.Committed committed) {
                    usage.puts().add(committed.puts());
                    usage.deletes().add(committed.deletes());
                    trace.addDeletedKeys(committed.deletes());
                    trace.addOverwrites(committed.overwrites());
                } else if (outcome instanceof CommandResult.Branched branched) {
                    usage.puts().add(branched.puts());
                    usage.deletes().add(branched.deletes());
                    trace.addDeletedKeys(branched.deletes());
                    trace.addOverwrites(branched.overwrites());
                }
                recordOperation(operation, outcome(operation, outcome), start);
                record(trace);
                return;
            }
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            raft.failed(reason(cause));
            if (!(cause instanceof NotLeaderException)) {
                recordOperation(operation, StorageOutcome.ERROR, start);
            }
        });
    }

    @Override
    public CompletableFuture<ListPage> list(WorkingMemory memory, ListQuery query, ReadConsistency consistency) {
        return recordList(() -> kv.list(memory, query, consistency));
    }

    @Override
    public <T> CompletableFuture<T> scan(
            WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return recordList(() -> kv.scan(memory, consistency, query));
    }

    /** Runs a read of one key that bypasses the read cache, and records its metrics. */
    public <T> CompletableFuture<T> recordUncachedGet(Supplier<CompletableFuture<T>> read) {
        long start = System.nanoTime();
        return read.get()
                .whenComplete((value, failure) -> recordOperation(
                        StorageOperation.GET,
                        failure == null ? StorageOutcome.CACHE_MISS : StorageOutcome.ERROR,
                        start));
    }

    /** Runs a listing and records its metrics. */
    public <T> CompletableFuture<T> recordList(Supplier<CompletableFuture<T>> listing) {
        long start = System.nanoTime();
        return listing.get()
                .whenComplete((page, failure) -> recordOperation(
                        StorageOperation.LIST, failure == null ? StorageOutcome.SUCCESS : StorageOutcome.ERROR, start));
    }

    private void countMutations(List<Mutation> mutations, CommandResult.Written written, RequestTrace trace) {
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i) instanceof Mutation.Put) {
                usage.puts().increment();
                trace.addOverwrites(written.mutations().get(i).existed() ? 1 : 0);
            } else if (written.mutations().get(i).existed()) {
                usage.deletes().increment();
                trace.addDeletedKeys(1);
            }
        }
    }

    private static StorageOperation operation(List<Condition> conditions, List<Mutation> mutations) {
        if (mutations.size() != 1 || conditions.size() > 1) {
            return StorageOperation.BATCH;
        }
        if (!conditions.isEmpty()) {
            return StorageOperation.CAS;
        }
        return mutations.get(0) instanceof Mutation.Put ? StorageOperation.PUT : StorageOperation.DELETE;
    }

    private static StorageOutcome outcome(StorageOperation operation, CommandResult result) {
        if (result instanceof CommandResult.Branched branched) {
            return branched.succeeded() ? StorageOutcome.SUCCESS : StorageOutcome.CONFLICT;
        }
        if (!(result instanceof CommandResult.Written || result instanceof CommandResult.Committed)) {
            return StorageOutcome.CONFLICT;
        }
        return operation == StorageOperation.DELETE
                        && result instanceof CommandResult.Written written
                        && !written.mutations().get(0).existed()
                ? StorageOutcome.NOT_FOUND
                : StorageOutcome.SUCCESS;
    }

    private static ProposalFailure reason(Throwable cause) {
        if (!(cause instanceof ApiException apiException)) {
            return ProposalFailure.OTHER;
        }
        return switch (apiException.code()) {
            case NO_LEADER -> ProposalFailure.NOT_LEADER;
            case OUTCOME_UNKNOWN -> ProposalFailure.TIMEOUT;
            case OVERLOADED -> ProposalFailure.QUEUE_FULL;
            default -> ProposalFailure.OTHER;
        };
    }

    private void recordOperation(StorageOperation operation, StorageOutcome outcome, long startNanos) {
        long nanos = System.nanoTime() - startNanos;
        storage.record(operation, outcome, nanos);
        if (slow.isSlow(nanos)) {
            storage.slow(operation);
        }
    }

    private void record(RequestTrace trace) {
        trace.forEach((requestPhase, nanos) -> {
            switch (requestPhase) {
                case QUORUM -> raft.recordCommitLatency(nanos);
                case APPLY -> raft.recordApplyLatency(nanos);
                case READ_INDEX -> raft.recordReadIndexLatency(nanos);
                default -> {
                    // The other parts are recorded at their source, once per group commit.
                }
            }
        });
    }
}
