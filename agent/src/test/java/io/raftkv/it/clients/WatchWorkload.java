package io.raftkv.it.clients;

import com.fasterxml.jackson.core.JacksonException;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Server;
import io.raftkv.it.cluster.WatchClient;
import io.raftkv.linearizability.WatchChecker.Connection;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.SocketFactory;

/**
 * Clients that watch a {@link Workload}'s keys with {@code GET /watch}. Each client moves to a random node when its
 * stream ends or after a random time, and resumes from its bookmark. One client discards its bookmark each time, which
 * produces many resets to compare with the other clients' changes.
 */
final class WatchWorkload implements AutoCloseable {
    private static final int CLIENTS = 4;
    private static final int STAY_MILLIS_MAX = 8000;
    private static final int FORGETFUL_STAY_MILLIS_MAX = 2000;
    private static final long RETRY_NANOS =
            Duration.ofMillis(Campaign.scaled(500, 100)).toNanos();
    private static final Duration CAUGHT_UP_WITHIN = Duration.ofSeconds(60);

    private final Supplier<List<? extends Server>> servers;
    private final List<Watcher> watchers = new ArrayList<>();
    private volatile boolean finishing;
    private volatile boolean closed;

    /** @param servers supplies the current members */
    WatchWorkload(Supplier<List<? extends Server>> servers, long seed) {
        this.servers = servers;
        for (int i = 0; i < CLIENTS; i++) {
            watchers.add(new Watcher(i == 0, new Random(seed * CLIENTS + i)));
        }
        watchers.forEach(watcher -> DaemonThreads.start("follower", watcher));
    }

    /** Lets each client catch up once more, and returns each client's connections. */
    List<List<Connection>> finish() {
        finishing = true;
        watchers.forEach(Watcher::leave);
        Await.that(
                "all watchers have caught up",
                CAUGHT_UP_WITHIN,
                () -> watchers.stream().allMatch(watcher -> watcher.done.isDone()));
        return watchers.stream().map(watcher -> watcher.done.join()).toList();
    }

    @Override
    public void close() {
        closed = true;
        watchers.forEach(Watcher::leave);
    }

    private final class Watcher implements Runnable {
        private final CompletableFuture<List<Connection>> done = new CompletableFuture<>();
        private final List<Connection> connections = new ArrayList<>();
        private final boolean forgetful;
        private final Random random;
        private volatile WatchClient current;
        private Long bookmark;

        Watcher(boolean forgetful, Random random) {
            this.forgetful = forgetful;
            this.random = random;
        }

        @Override
        public void run() {
            try {
                while (!closed && !visit(finishing)) {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
                done.complete(connections);
            } catch (RuntimeException | AssertionError e) {
                done.completeExceptionally(e);
            }
        }

        /** Watches one node for a while. If {@code last} is set, it returns true as soon as it has caught up. */
        private boolean visit(boolean last) {
            List<? extends Server> now = servers.get();
            Server node = now.get(random.nextInt(now.size()));
            Duration stay =
                    Duration.ofMillis(500 + random.nextInt(forgetful ? FORGETFUL_STAY_MILLIS_MAX : STAY_MILLIS_MAX));
            Long after = forgetful ? null : bookmark;
            Connection connection = new Connection(node.id(), System.nanoTime(), after, new ArrayList<>());
            String url = node.url("/watch?prefix=group&initial=true" + (after == null ? "" : "&after=" + after));
            try (WatchClient watch = WatchClient.open(SocketFactory.getDefault(), stay, url)) {
                current = watch;
                if (List.of(404, 503, 504).contains(watch.status())) { // versions before 1.2 have no such route
                    return false;
                }
                connections.add(connection);
                while (System.nanoTime() - connection.begunNanos() < stay.toNanos()) {
                    WatchLine line = watch.next();
                    connection.lines().add(line);
                    bookmark = line.revision() == null ? bookmark : line.revision();
                    if (last && line.revision() != null && line.changes() == null) {
                        return true;
                    }
                }
                return false;
            } catch (JacksonException garbled) {
                throw new AssertionError(node.id() + " sent a line that is no JSON", garbled);
            } catch (IOException endedOrSilent) {
                return false;
            }
        }

        void leave() {
            try {
                if (current != null) {
                    current.close();
                }
            } catch (IOException e) {
                done.completeExceptionally(e);
            }
        }
    }
}
