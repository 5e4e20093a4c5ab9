package io.raftkv.raft.jraft;

import io.raftkv.raft.DiskStall;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Tracks the engine's disk operations in progress. A latency histogram cannot show an fsync that never returns. */
final class DiskOperationTracker {
    private static final Duration STALL_MIN = Duration.ofSeconds(3);
    private static final int ELECTION_TIMEOUTS_PER_STALL = 3;

    private final Set<Operation> running = ConcurrentHashMap.newKeySet();
    private final LongAdder totalNanos = new LongAdder();
    private final long stallNanos;

    DiskOperationTracker(Duration electionTimeout) {
        stallNanos = Math.max(STALL_MIN.toNanos(), ELECTION_TIMEOUTS_PER_STALL * electionTimeout.toNanos());
    }

    Operation begin(String name) {
        Operation operation = new Operation(name);
        running.add(operation);
        return operation;
    }

    Optional<DiskStall> stall() {
        for (Operation operation : running) {
            long age = System.nanoTime() - operation.startNanos;
            if (age >= stallNanos) {
                return Optional.of(new DiskStall(operation.name, Duration.ofNanos(age)));
            }
        }
        return Optional.empty();
    }

    /** Returns the total duration of the finished operations. */
    long totalNanos() {
        return totalNanos.sum();
    }

    boolean isStalled() {
        return stall().isPresent();
    }

    /** An operation is in progress until it is closed. */
    final class Operation implements AutoCloseable {
        private final String name;
        private final long startNanos = System.nanoTime();

        private Operation(String name) {
            this.name = name;
        }

        @Override
        public void close() {
            running.remove(this);
            totalNanos.add(System.nanoTime() - startNanos);
        }
    }
}
