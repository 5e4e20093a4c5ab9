package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.http.connection.ClientSocket;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.io.ManagedSelector;

/**
 * Schedules writes to watchers on their selector threads in small batches. One change may fan out to thousands of
 * watchers, which must not delay other requests on the same thread.
 */
public final class WatchWriteScheduler {
    private static final int TASKS_PER_BATCH = 64;

    private final Map<ManagedSelector, TaskQueue> queues = new ConcurrentHashMap<>();

    void execute(Exchange exchange, Runnable task) {
        ClientSocket socket = exchange.connection().socket();
        queues.computeIfAbsent(socket.selector(), first -> new TaskQueue()).add(new Task(socket, task));
    }

    private record Task(ClientSocket socket, Runnable work) {}

    /**
     * The pending writes of one selector. Bounded by {@code watch.max_streams}, because each watcher has at most one.
     */
    private static final class TaskQueue {
        private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean scheduled = new AtomicBoolean();

        void add(Task task) {
            tasks.add(task);
            schedule();
        }

        private void schedule() {
            Task next = tasks.peek();
            if (next != null && scheduled.compareAndSet(false, true)) {
                next.socket().execute(this::runBatch);
            }
        }

        private void runBatch() {
            for (int i = 0; i < TASKS_PER_BATCH && !tasks.isEmpty(); i++) {
                Task task = tasks.remove();
                task.socket().run(task.work());
            }
            scheduled.set(false);
            schedule();
        }
    }
}
