package io.raftkv.raft;

import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.util.DaemonThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Implements group commit: commands that arrive while earlier commands are being written share one log entry.
 *
 * <p>A batch is sent when it is full, when its oldest command has waited for {@code batchWaitTime}, or when no other
 * batch is in flight, whichever comes first. A single client therefore never waits, while many clients fill batches
 * naturally. A batch that is as large as its predecessor is also sent immediately, so that their round trips and disk
 * writes overlap without making the batches smaller.
 *
 * <p>Clients that receive their responses together send their next commands at about the same time. After a large
 * batch, the next batch therefore lingers for a fraction of the last round. Otherwise the fastest client's command
 * would be sent alone, and the others would wait a full round.
 *
 * <p>Commands are proposed in arrival order. Futures complete on the engine's threads.
 */
public final class Proposer implements AutoCloseable {
    /** Maximum entries in flight: enough to keep the disk and network busy while earlier entries are applied. */
    static final int BATCHES_IN_FLIGHT_MAX = 8;
    /** Maximum entries in flight when batching is disabled and each entry carries one command. */
    static final int SINGLES_IN_FLIGHT_MAX = 256;

    /** The next batch waits for returning clients for the last round's duration divided by this value. */
    private static final int LINGER_DIVISOR = 4;

    /** With this many entries in flight, a batch waits until it is full or {@code batchWaitTime} has passed. */
    static final int PIPELINE_DEPTH = 4;
    /** A batch ends once its commands may load this much stored data, which every replica holds in memory at once. */
    private static final long LOADED_BYTES_MAX = 8L << 20;

    private final RaftEngine engine;
    private final LongSupplier clockMillis;
    private final Supplier<ClockReading> serviceClock;
    private final LongSupplier clockNanos;
    private final Runnable onSubmit;
    private final ProposerListener listener;
    private final BatchLimit limit;
    private final int batchSize;
    private final long batchBytes;
    private final long waitNanos;
    private final int queueCapacity;
    private final int inFlightMax;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<PendingCommand> queue = new ArrayDeque<>();
    private long queuedBytes;
    private int inFlight;
    /** An upper bound of the data that the entries in flight write. */
    private long unappliedBytes;

    private int lastSize;
    private long lastRoundNanos;

    private long lastTakeNanos;
    private boolean closed;

    /**
     * Creates a proposer and starts its thread.
     *
     * @param clockMillis epoch milliseconds; entries record it unchanged, so that a corrected clock takes effect at
     *     once
     */
    public Proposer(
            RaftEngine engine,
            ProposerOptions options,
            LongSupplier clockMillis,
            Supplier<ClockReading> serviceClock,
            BatchLimit limit,
            ProposerListener listener) {
        this(engine, options, clockMillis, serviceClock, System::nanoTime, limit, listener, () -> {});
        DaemonThreads.start("raft-proposer", this::run);
    }

    private Proposer(
            RaftEngine engine,
            ProposerOptions options,
            LongSupplier clockMillis,
            Supplier<ClockReading> serviceClock,
            LongSupplier clockNanos,
            BatchLimit limit,
            ProposerListener listener,
            Runnable onSubmit) {
        this.engine = engine;
        this.clockMillis = clockMillis;
        this.serviceClock = serviceClock;
        this.clockNanos = clockNanos;
        this.onSubmit = onSubmit;
        this.lastTakeNanos = clockNanos.getAsLong();
        this.listener = listener;
        this.limit = limit;
        this.batchSize = options.batchEnabled() ? options.batchSize() : 1;
        this.batchBytes = options.batchBytes();
        this.waitNanos = options.batchWaitTime().toNanos();
        this.queueCapacity = options.queueCapacity();
        this.inFlightMax = options.batchEnabled() ? BATCHES_IN_FLIGHT_MAX : SINGLES_IN_FLIGHT_MAX;
    }

    /**
     * Creates a proposer without a thread. Batches are sent only by {@link #proposeDue}, on the calling thread, and
     * time is read from {@code clockNanos}.
     *
     * @param onSubmit called after each submission
     */
    public static Proposer onDemand(
            RaftEngine engine,
            ProposerOptions options,
            LongSupplier clockMillis,
            Supplier<ClockReading> serviceClock,
            LongSupplier clockNanos,
            BatchLimit limit,
            Runnable onSubmit) {
        return new Proposer(
                engine, options, clockMillis, serviceClock, clockNanos, limit, ProposerListener.NONE, onSubmit);
    }

    private record PendingCommand(
            Command command,
            long bytes,
            long sinceNanos,
            CompletableFuture<CommandResult> future,
            ProposalTimingListener timing) {}

    /** A batch of commands, with the times at which it and the previous batch were dequeued. */
    private record Batch(List<PendingCommand> commands, long beforeNanos, long takenNanos) {
        long writtenBytesMax() {
            long bytes = 0;
            for (PendingCommand pendingCommand : commands) {
                bytes += pendingCommand.bytes() + pendingCommand.command().loadedBytesMax();
            }
            return bytes;
        }
    }

    /**
     * Proposes one command. The future fails like that of {@link RaftEngine#propose}, or with
     * {@link ProposalRejectionReason#OVERLOADED} if the queue is full.
     */
    public CompletableFuture<CommandResult> submit(Command command) {
        return submit(command, ProposalTimingListener.NONE);
    }

    /**
     * Proposes one command and reports its timing.
     *
     * @param timing receives the latency breakdown if the command succeeds
     */
    public CompletableFuture<CommandResult> submit(Command command, ProposalTimingListener timing) {
        CompletableFuture<CommandResult> future = new CompletableFuture<>();
        PendingCommand pendingCommand =
                new PendingCommand(command, CommandCodec.sizeBytes(command), clockNanos.getAsLong(), future, timing);
        lock.lock();
        try {
            dropExpired();
            if (closed) {
                future.completeExceptionally(
                        new ProposalRejectedException(ProposalRejectionReason.STOPPED, "the node is stopping"));
            } else if (queue.size() >= queueCapacity) {
                future.completeExceptionally(new ProposalRejectedException(
                        ProposalRejectionReason.OVERLOADED, "too many writes are waiting (" + queueCapacity + ")"));
            } else {
                queue.add(pendingCommand);
                queuedBytes += pendingCommand.bytes();
                // A command that joins a waiting batch need not wake the thread before the batch can be sent.
                if (queue.size() == 1 || isDue()) {
                    changed.signal();
                }
            }
        } finally {
            lock.unlock();
        }
        onSubmit.run();
        return future;
    }

    /** Drops timed-out requests, whose values would otherwise fill the heap while nothing commits. */
    private void dropExpired() {
        while (!queue.isEmpty() && queue.peek().future().isDone()) {
            queuedBytes -= queue.poll().bytes();
        }
    }

    /** Returns whether a proposed entry is still waiting for its result. */
    public boolean hasEntriesInFlight() {
        lock.lock();
        try {
            return inFlight > 0;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of commands waiting to be proposed. */
    public int queued() {
        lock.lock();
        try {
            return queue.size();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects the queued commands. The engine completes commands that were already proposed. */
    @Override
    public void close() {
        List<PendingCommand> rejected;
        lock.lock();
        try {
            closed = true;
            rejected = List.copyOf(queue);
            queue.clear();
            queuedBytes = 0;
            changed.signal();
        } finally {
            lock.unlock();
        }
        fail(rejected, new ProposalRejectedException(ProposalRejectionReason.STOPPED, "the node is stopping"));
    }

    private void run() {
        while (awaitDue()) {
            proposeDue();
        }
    }

    /** Waits until a batch is due. Returns false if the proposer is closed. */
    private boolean awaitDue() {
        lock.lock();
        try {
            while (!closed && !isDue()) {
                awaitChange();
            }
            return !closed;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends one batch if it is due. Must not be called concurrently.
     *
     * @return whether a batch was sent
     */
    public boolean proposeDue() {
        Batch batch;
        long stampMillis;
        long earlierBytes;
        lock.lock();
        try {
            if (closed || !isDue()) {
                return false;
            }
            long now = clockNanos.getAsLong();
            batch = new Batch(takeBatch(), lastTakeNanos, now);
            lastTakeNanos = now;
            inFlight++;
            earlierBytes = unappliedBytes;
            unappliedBytes += batch.writtenBytesMax();
            lastSize = batch.commands().size();
            stampMillis = clockMillis.getAsLong();
        } finally {
            lock.unlock();
        }
        propose(applyLimit(batch, earlierBytes), stampMillis);
        return true;
    }

    /** Requeues the commands that exceed the {@link BatchLimit}, which is evaluated without the lock because it may block. */
    private Batch applyLimit(Batch batch, long earlierBytes) {
        List<PendingCommand> all = batch.commands();
        int count = limit.commandsMax(all.stream().map(PendingCommand::command).toList(), earlierBytes);
        if (count == all.size()) {
            return batch;
        }
        Batch shortened = new Batch(List.copyOf(all.subList(0, count)), batch.beforeNanos(), batch.takenNanos());
        boolean closedMeanwhile;
        lock.lock();
        try {
            for (int i = all.size() - 1; i >= count; i--) {
                queue.addFirst(all.get(i));
                queuedBytes += all.get(i).bytes();
            }
            unappliedBytes -= batch.writtenBytesMax() - shortened.writtenBytesMax();
            lastSize = count;
            closedMeanwhile = closed;
        } finally {
            lock.unlock();
        }
        if (closedMeanwhile) {
            close();
        }
        return shortened;
    }

    private boolean isDue() {
        if (queue.isEmpty() || inFlight >= inFlightMax) {
            return false;
        }
        return isFull()
                || remainingNanos() <= 0
                || (inFlight == 0 && queue.size() * 2 >= lastSize)
                || (inFlight < PIPELINE_DEPTH && queue.size() >= lastSize);
    }

    private boolean isFull() {
        return queue.size() >= batchSize || queuedBytes >= batchBytes;
    }

    private long remainingNanos() {
        long allowed = inFlight == 0 ? Math.min(waitNanos, lastRoundNanos / LINGER_DIVISOR) : waitNanos;
        return allowed - (clockNanos.getAsLong() - queue.peek().sinceNanos());
    }

    private void awaitChange() {
        try {
            if (queue.isEmpty() || inFlight >= inFlightMax) {
                changed.await();
            } else {
                changed.awaitNanos(remainingNanos());
            }
        } catch (InterruptedException e) {
            // This thread is never interrupted; close() stops it.
            throw new IllegalStateException(e);
        }
    }

    private List<PendingCommand> takeBatch() {
        List<PendingCommand> batch = new ArrayList<>(Math.min(batchSize, queue.size()));
        long bytes = 0;
        long loadedBytes = 0;
        while (!queue.isEmpty() && batch.size() < batchSize && loadedBytes < LOADED_BYTES_MAX) {
            long next = queue.peek().bytes();
            if (!batch.isEmpty() && bytes + next > batchBytes) {
                break;
            }
            bytes += next;
            loadedBytes += queue.peek().command().loadedBytesMax();
            batch.add(queue.poll());
        }
        queuedBytes -= bytes;
        return batch;
    }

    private void propose(Batch taken, long stampMillis) {
        List<PendingCommand> batch = taken.commands();
        List<Command> commands = new ArrayList<>(batch.size());
        for (PendingCommand pendingCommand : batch) {
            commands.add(pendingCommand.command());
        }
        listener.proposed(batch.size(), clockNanos.getAsLong() - batch.get(0).sinceNanos());
        CompletableFuture<ProposalResult> applied;
        try {
            ClockReading clock = CommandGroup.needClock(commands) ? serviceClock.get() : null;
            applied = engine.propose(new CommandGroup(stampMillis, clock, commands));
        } catch (RuntimeException e) {
            applied = CompletableFuture.failedFuture(e);
        }
        long proposedNanos = clockNanos.getAsLong();
        applied.whenComplete((result, failure) -> finish(taken, proposedNanos, result, failure));
    }

    private void finish(Batch taken, long proposedNanos, ProposalResult proposalResult, Throwable failure) {
        List<PendingCommand> batch = taken.commands();
        lock.lock();
        try {
            inFlight--;
            unappliedBytes -= taken.writtenBytesMax();
            lastRoundNanos = clockNanos.getAsLong() - proposedNanos;
            if (!queue.isEmpty()) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
        if (failure != null) {
            fail(batch, failure instanceof CompletionException ? failure.getCause() : failure);
            return;
        }
        List<CommandResult> results = proposalResult.results();
        if (results.size() != batch.size()) {
            fail(batch, new OutcomeUnknownException(batch.size() + " commands and " + results.size() + " results"));
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            PendingCommand pendingCommand = batch.get(i);
            // A caller that has timed out may already be reading the timings.
            if (!pendingCommand.future().isDone()) {
                reportTiming(pendingCommand, taken, proposalResult);
                pendingCommand.future().complete(results.get(i));
            }
        }
    }

    private void reportTiming(PendingCommand pendingCommand, Batch taken, ProposalResult proposalResult) {
        long batchingSince = Math.max(pendingCommand.sinceNanos(), taken.beforeNanos());
        pendingCommand
                .timing()
                .onTiming(
                        batchingSince - pendingCommand.sinceNanos(),
                        taken.takenNanos() - batchingSince,
                        proposalResult.forceNanos(),
                        proposalResult.applyBegunNanos() - taken.takenNanos(),
                        clockNanos.getAsLong() - proposalResult.applyBegunNanos());
    }

    private static void fail(List<PendingCommand> batch, Throwable cause) {
        batch.forEach(pendingCommand -> pendingCommand.future().completeExceptionally(cause));
    }
}
