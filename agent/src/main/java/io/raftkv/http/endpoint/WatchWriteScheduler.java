package io.raftkv.http.endpoint;

import io.raftkv.http.ClientSocket;
import io.raftkv.http.Exchange;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.io.ManagedSelector;

/**
 * Writes to watchers on the threads of their sockets, a few at a time. One change may be due to thousands of them, and
 * the requests of other clients on the same thread must not wait for all that.
 */
public final class WatchWriteScheduler {
    private static final int TASKS_PER_TURN = 64;

    private final Map<ManagedSelector, TaskQueue> lines = new ConcurrentHashMap<>();

    void execute(Exchange exchange, Runnable task) {
        ClientSocket socket = exchange.connection().socket();
        lines.computeIfAbsent(socket.selector(), first -> new TaskQueue()).add(new Task(socket, task));
    }

    private record Task(ClientSocket socket, Runnable work) {}

    /** A watcher has one write under way, so {@code watch.max_streams} bounds it. */
    private static final class TaskQueue {
        private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean asked = new AtomicBoolean();

        void add(Task task) {
            tasks.add(task);
            askForTurn();
        }

        private void askForTurn() {
            Task next = tasks.peek();
            if (next != null && asked.compareAndSet(false, true)) {
                next.socket().execute(this::turn);
            }
        }

        private void turn() {
            for (int i = 0; i < TASKS_PER_TURN && !tasks.isEmpty(); i++) {
                Task task = tasks.remove();
                task.socket().run(task.work());
            }
            asked.set(false);
            askForTurn();
        }
    }
}
