package io.raftkv.it.clients;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Server;
import io.raftkv.linearizability.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Concurrent clients that each send random requests for shared keys to one node, one request at a time. Each node also
 * has a few readers with a short timeout.
 */
public final class Workload implements AutoCloseable {

    private static final int READERS_PER_NODE = 3;
    private static final int OPERATIONS_PER_GROUP = 60;
    private static final Duration READ_WITHIN = Duration.ofSeconds(60);

    /** One in this many requests reads any group, including retired ones, to check that old writes are still there. */
    private static final int LOOK_BACK_ONCE_IN = 20;

    private final List<? extends Server> servers;
    private final KvClient client;
    private final int pauseMillisMax;
    /** Grows with the clients, because checking takes exponential time in the concurrency within a group. */
    private final int activeGroups;

    private final List<Thread> threads = new ArrayList<>();
    private final List<KeyGroup> groups = new ArrayList<>();
    private volatile boolean stopping;
    private volatile AssertionError failure;

    private Workload(List<? extends Server> servers, KvClient client, int clients, int pauseMillisMax) {
        this.servers = servers;
        this.client = client;
        this.pauseMillisMax = pauseMillisMax;
        this.activeGroups = clients * 3 / 5;
    }

    /** @param pauseMillisMax how long a client may wait between two requests */
    public static Workload start(
            List<? extends Server> servers, KvClient client, int clients, int pauseMillisMax, long seed) {
        Workload workload = new Workload(servers, client, clients, pauseMillisMax);
        for (int i = 0; i < workload.activeGroups; i++) {
            workload.add();
        }
        for (int i = 0; i < clients; i++) {
            Server node = servers.get(i % servers.size());
            Random random = new Random(seed * clients + i);
            workload.begin("client" + (i + 1), name -> workload.write(name, node, random));
        }
        for (int i = 0; i < READERS_PER_NODE * servers.size(); i++) {
            Server node = servers.get(i % servers.size());
            Random random = new Random(-seed * clients - i);
            workload.begin("reader" + (i + 1), name -> workload.read(name, node, random));
        }
        return workload;
    }

    /** Stops the clients after their requests in flight. */
    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Reads everything that was ever written, at nodes taken in turn. */
    void readEverything() {
        List<KeyGroup> all = everyGroup();
        for (int i = 0; i < all.size(); i++) {
            Server node = servers.get(i % servers.size());
            Request request = all.get(i).readAll();
            Await.that(
                    node.id() + " answers " + request,
                    READ_WITHIN,
                    () -> client.execute("last", node, request).isPresent());
        }
    }

    private void begin(String name, Consumer<String> step) {
        Thread thread = new Thread(() -> repeat(name, step), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void repeat(String name, Consumer<String> step) {
        try {
            while (!stopping) {
                step.accept(name);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(
                        ThreadLocalRandom.current().nextInt(pauseMillisMax)));
            }
        } catch (RuntimeException | AssertionError e) {
            failure = new AssertionError(name + " failed", e);
            stopping = true;
        }
    }

    private void write(String name, Server node, Random random) {
        if (random.nextInt(LOOK_BACK_ONCE_IN) == 0) {
            client.execute(name, node, lookBack(random).readAll());
            return;
        }
        KeyGroup group = group(random);
        Request request = group.draw(random);
        client.execute(name, node, request).ifPresent(outcome -> group.learn(request, outcome));
    }

    private void read(String name, Server node, Random random) {
        client.withShortTimeout().execute(name, node, current(random).drawRead(random));
    }

    private synchronized KeyGroup group(Random random) {
        while (true) {
            int at = groups.size() - 1 - random.nextInt(activeGroups);
            KeyGroup group = groups.get(at);
            if (group.take()) {
                return group;
            }
            KeyGroup fresh = add();
            // The active groups are at the end of the list, so the exhausted group is moved in front of them.
            groups.set(at, groups.get(groups.size() - 1 - activeGroups));
            groups.set(groups.size() - 1 - activeGroups, group);
            if (fresh.take()) {
                return fresh;
            }
        }
    }

    private synchronized KeyGroup current(Random random) {
        return groups.get(groups.size() - 1 - random.nextInt(activeGroups));
    }

    private synchronized KeyGroup lookBack(Random random) {
        return groups.get(random.nextInt(groups.size()));
    }

    private synchronized List<KeyGroup> everyGroup() {
        return List.copyOf(groups);
    }

    private synchronized KeyGroup add() {
        KeyGroup group = new KeyGroup(groups.size(), OPERATIONS_PER_GROUP);
        groups.add(group);
        return group;
    }
}
