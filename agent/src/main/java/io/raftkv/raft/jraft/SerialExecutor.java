package io.raftkv.raft.jraft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs tasks one at a time, in each submitting thread's order. A task may run on the submitting thread to save a
 * wakeup.
 */
final class SerialExecutor implements Executor {
    private final Executor thread;
    private final ReentrantLock running = new ReentrantLock();
    private final AtomicInteger queued = new AtomicInteger();

    /** @param thread a single-threaded executor for the queued tasks */
    SerialExecutor(Executor thread) {
        this.thread = thread;
    }

    /** Queues the task. */
    @Override
    public void execute(Runnable task) {
        queued.incrementAndGet();
        try {
            thread.execute(() -> {
                running.lock();
                queued.decrementAndGet();
                runAndUnlock(task);
            });
        } catch (RejectedExecutionException e) {
            queued.decrementAndGet();
            throw e;
        }
    }

    /** Runs the task on the calling thread if no other task is running or queued. Otherwise, queues the task. */
    void executeInlineIfIdle(Runnable task) {
        if (queued.get() == 0 && running.tryLock()) {
            runAndUnlock(task);
        } else {
            execute(task);
        }
    }

    private void runAndUnlock(Runnable task) {
        try {
            task.run();
        } finally {
            running.unlock();
        }
    }
}
