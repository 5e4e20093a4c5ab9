package io.raftkv.it.clients;

import static io.raftkv.it.clients.EtcdMessages.create;
import static io.raftkv.it.clients.EtcdMessages.prefixOf;
import static io.raftkv.it.clients.EtcdMessages.progressRequest;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.WatchRequest;
import com.ibm.etcd.api.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Server;
import io.raftkv.linearizability.Operation;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.RevisionHistoryChecker;
import io.raftkv.linearizability.RevisionHistoryChecker.Change;
import io.raftkv.linearizability.RevisionHistoryChecker.Delivery;
import io.raftkv.linearizability.RevisionHistoryChecker.Listing;
import io.raftkv.linearizability.RevisionHistoryChecker.Watch;
import io.raftkv.linearizability.WatchChecker;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Clients that watch a {@link Workload}'s keys and read old revisions through the etcd API, on changing nodes. Each stream
 * has a current watch and a watch that must catch up, and requests progress for both.
 */
final class EtcdHistoryWorkload implements AutoCloseable {
    private static final String ALL_KEYS = "group";
    private static final int CLIENTS = 2;
    private static final int PROGRESS_REQUESTS_PER_STREAM = 12;
    private static final Duration PAUSE = Duration.ofMillis(Campaign.scaled(200, 20));
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SOON = Duration.ofMinutes(1);

    private final List<? extends Server> servers;
    private final EtcdKvClient etcd;
    private final long origin;
    private final AtomicLong newest = new AtomicLong();
    private final Queue<Watch> watches = new ConcurrentLinkedQueue<>();
    private final Queue<Listing> listings = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean closed;

    /** Must be created before the first key is written. */
    EtcdHistoryWorkload(List<? extends Server> servers, EtcdKvClient etcd, long seed) {
        this.servers = servers;
        this.etcd = etcd;
        origin = Await.until(
                "the etcd API accepts writes",
                SOON,
                () -> etcd.connectionTo(servers.get(0)).put("origin", ""));
        newest.set(origin);
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(seed * CLIENTS + i);
            clients.add(
                    CompletableFuture.runAsync(() -> run(random), task -> DaemonThreads.start("etcd-watcher", task)));
        }
    }

    /** Stops the clients, checks their responses, and returns a summary. */
    String verify(List<Operation> operations, List<List<WatchChecker.Connection>> nativeWatchers) {
        close();
        clients.forEach(CompletableFuture::join);
        RevisionHistoryChecker checker =
                new RevisionHistoryChecker(Await.until("the history is replayed", SOON, this::replay), operations);
        nativeWatchers.stream()
                .flatMap(List::stream)
                .flatMap(connection -> connection.lines().stream())
                .flatMap(line -> Stream.ofNullable(line.changes()).flatMap(List::stream))
                .forEach(change ->
                        checker.requireChange(change.key(), new Outcome.Version(change.value(), change.revision())));
        watches.forEach(checker::check);
        listings.forEach(checker::check);
        long progress = watches.stream()
                .flatMap(watch -> watch.deliveries().stream())
                .filter(delivery -> delivery.changes().isEmpty())
                .count();
        assertThat(progress).as("progress notifications").isPositive();
        assertThat(listings).anyMatch(listing -> !listing.keys().isEmpty());
        return "%d watches, %d progress notifications, %d old reads"
                .formatted(watches.size(), progress, listings.size());
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Ends at a marker key, so that the result does not depend on progress notifications. */
    private List<Change> replay() {
        EtcdClient client = etcd.connectionTo(servers.get(0));
        long last = client.put(ALL_KEYS + "-end", "");
        List<Change> changes = new ArrayList<>();
        try (var stream = client.watch(watchOf(ALL_KEYS).setPrevKv(true).setStartRevision(origin))) {
            while (changes.isEmpty()
                    || changes.get(changes.size() - 1).version().revision() < last) {
                changes.addAll(delivery(stream.next()).changes());
            }
        }
        return changes;
    }

    private void run(Random random) {
        while (!closed) {
            try {
                visit(servers.get(random.nextInt(servers.size())), random);
            } catch (StatusRuntimeException e) {
                EtcdKvClient.requireTransient(e);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void visit(Server node, Random random) {
        EtcdClient client = etcd.connectionTo(node).withTimeout(TIMEOUT);
        String prefix = ALL_KEYS + random.nextInt(1, 6);
        List<Watch> own = List.of(
                new Watch(node.id(), ALL_KEYS, newest.get(), new ArrayList<>()),
                new Watch(node.id(), prefix, oldRevision(random), new ArrayList<>()));
        watches.addAll(own);
        try (var stream = client.watchStream()) {
            own.forEach(watch -> stream.send(create(watchOf(watch.prefix())
                    .setStartRevision(watch.after() + 1)
                    .setPrevKv(true)
                    .setProgressNotify(true))));
            for (int i = 0; i < PROGRESS_REQUESTS_PER_STREAM && !closed; i++) {
                receiveUntilProgress(stream, own);
                long revision = oldRevision(random);
                listings.add(new Listing(
                        node.id(),
                        prefix,
                        revision,
                        EtcdKvClient.versions(client.range(prefixOf(prefix).setRevision(revision)))));
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void receiveUntilProgress(EtcdStream<WatchRequest, WatchResponse> stream, List<Watch> own) {
        WatchResponse response = stream.exchange(progressRequest());
        for (; response.getWatchId() >= 0 && !response.getCanceled(); response = stream.next()) {
            if (!response.getCreated()) {
                own.get((int) response.getWatchId()).deliveries().add(delivery(response));
            }
        }
        assertThat(response.getCanceled())
                .as("%s from %s", response, own.get(0).node())
                .isFalse();
        Delivery progress = delivery(response);
        own.forEach(watch -> watch.deliveries().add(progress));
        newest.accumulateAndGet(progress.revision(), Math::max);
    }

    private long oldRevision(Random random) {
        return random.nextLong(origin, newest.get() + 1);
    }

    private static Delivery delivery(WatchResponse response) {
        return new Delivery(
                response.getHeader().getRevision(),
                response.getEventsList().stream()
                        .map(event -> new Change(
                                event.getKv().getKey().toStringUtf8(),
                                EtcdKvClient.version(event.getKv()),
                                event.hasPrevKv() ? EtcdKvClient.version(event.getPrevKv()) : null))
                        .toList());
    }
}
