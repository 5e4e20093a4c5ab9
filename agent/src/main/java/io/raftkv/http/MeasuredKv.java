package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.http.RequestRecorder.SlowOperations;
import io.raftkv.metrics.RaftMetrics;
import io.raftkv.metrics.StorageMetrics;
import io.raftkv.metrics.StorageMetrics.Operation;
import io.raftkv.metrics.StorageMetrics.Outcome;
import io.raftkv.metrics.Tally;
import io.raftkv.node.KvService;
import io.raftkv.node.KvService.Consistency;
import io.raftkv.node.member.Leadership.NotLeaderException;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.store.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Measures the operations on the key space. Requests that go to another node are counted there. */
final class MeasuredKv implements KvService {
    private final KvService kv;
    private final StorageMetrics storage;
    private final RaftMetrics raft;
    private final Tally tally;
    private final SlowOperations slow;

    MeasuredKv(KvService kv, StorageMetrics storage, RaftMetrics raft, Tally tally, SlowOperations slow) {
        this.kv = kv;
        this.storage = storage;
        this.raft = raft;
        this.tally = tally;
        this.slow = slow;
    }

    @Override
    public CompletableFuture<Optional<StoredValue>> get(Bytes key, Consistency consistency, RequestTrace trace) {
        long start = System.nanoTime();
        return kv.get(key, consistency, trace).whenComplete((found, failure) -> {
            done(Operation.GET, failure != null ? Outcome.ERROR : outcome(found, trace), start);
            record(trace);
        });
    }

    private static Outcome outcome(Optional<StoredValue> found, RequestTrace trace) {
        if (found.isEmpty()) {
            return Outcome.NOT_FOUND;
        }
        return trace.isCacheHit() ? Outcome.CACHE_HIT : Outcome.CACHE_MISS;
    }

    @Override
    public CompletableFuture<CommandResult> write(
            List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
        long start = System.nanoTime();
        raft.proposed();
        CompletableFuture<CommandResult> result;
        try {
            result = kv.write(conditions, mutations, trace);
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        return result.whenComplete((outcome, failure) -> {
            Operation operation = operation(conditions, mutations);
            if (failure == null) {
                raft.committed();
                if (outcome instanceof CommandResult.Written written) {
                    count(mutations, written);
                }
                done(operation, outcome(operation, outcome), start);
                record(trace);
                return;
            }
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            raft.failed(reason(cause));
            if (!(cause instanceof NotLeaderException)) {
                done(operation, Outcome.ERROR, start);
            }
        });
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query, Consistency consistency) {
        long start = System.nanoTime();
        return kv.list(query, consistency)
                .whenComplete((page, failure) ->
                        done(Operation.LIST, failure == null ? Outcome.SUCCESS : Outcome.ERROR, start));
    }

    private void count(List<Mutation> mutations, CommandResult.Written written) {
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i) instanceof Mutation.Put) {
                tally.puts().increment();
            } else if (written.mutations().get(i).existed()) {
                tally.deletes().increment();
            }
        }
    }

    private static Operation operation(List<Condition> conditions, List<Mutation> mutations) {
        if (mutations.size() != 1 || conditions.size() > 1) {
            return Operation.BATCH;
        }
        if (!conditions.isEmpty()) {
            return Operation.CAS;
        }
        return mutations.get(0) instanceof Mutation.Put ? Operation.PUT : Operation.DELETE;
    }

    private static Outcome outcome(Operation operation, CommandResult result) {
        if (!(result instanceof CommandResult.Written)) {
            return Outcome.CONFLICT;
        }
        return operation == Operation.DELETE
                        && result instanceof CommandResult.Written written
                        && !written.mutations().get(0).existed()
                ? Outcome.NOT_FOUND
                : Outcome.SUCCESS;
    }

    private static RaftMetrics.Failure reason(Throwable cause) {
        if (!(cause instanceof ApiException known)) {
            return RaftMetrics.Failure.OTHER;
        }
        return switch (known.code()) {
            case NO_LEADER -> RaftMetrics.Failure.NOT_LEADER;
            case OUTCOME_UNKNOWN -> RaftMetrics.Failure.TIMEOUT;
            case OVERLOADED -> RaftMetrics.Failure.QUEUE_FULL;
            default -> RaftMetrics.Failure.OTHER;
        };
    }

    private void done(Operation operation, Outcome outcome, long startNanos) {
        long nanos = System.nanoTime() - startNanos;
        storage.done(operation, outcome, nanos);
        if (slow.isSlow(nanos)) {
            storage.slow(operation);
        }
    }

    private void record(RequestTrace trace) {
        trace.forEach((part, nanos) -> {
            switch (part) {
                case QUORUM -> raft.commitTook(nanos);
                case APPLY -> raft.applyTook(nanos);
                case READ_INDEX -> raft.readIndexTook(nanos);
                default -> {
                    // The other parts have histograms where they happen, one observation per group commit.
                }
            }
        });
    }
}
