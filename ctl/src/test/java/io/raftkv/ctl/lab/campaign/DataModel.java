package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.linearizability.CheckMode;
import io.raftkv.linearizability.HistoryChecker;
import io.raftkv.linearizability.Operation;
import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import io.raftkv.linearizability.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The writes that the cluster must contain. They are compared with the writer's reads, the watchers and the cluster. */
final class DataModel {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Workstation workstation;
    private final List<String> watchers;
    private final List<ClientRequest> surviving = new ArrayList<>();
    private final Set<Long> discarded = new TreeSet<>();
    private int verifiedRequests;

    DataModel(Workstation workstation, boolean withEtcdApi) {
        this.workstation = workstation;
        this.watchers = withEtcdApi ? List.of("watcher", "etcd-informer") : List.of("watcher");
    }

    /** Verifies the requests since the previous call, and that the results of earlier rounds have not changed. */
    void verify(AnnouncedLoss loss) throws Exception {
        long now = System.currentTimeMillis();
        Await.that(
                "a write succeeds",
                TIMEOUT,
                () -> newRequests().stream()
                        .anyMatch(request -> request.isAcknowledgedWrite() && request.startMillis() > now));
        List<ClientRequest> requests = newRequests();
        verifiedRequests += requests.size();
        Set<Long> stored = ClientRequest.keysIn(workstation.query("raftkvctl kv export --prefix app/"));
        List<ClientRequest> kept = new ArrayList<>();
        for (ClientRequest write :
                requests.stream().filter(ClientRequest::isAcknowledgedWrite).toList()) {
            if (!stored.contains(write.key()) && loss.covers(write)) {
                discarded.add(write.key());
            } else {
                kept.add(write);
            }
        }
        surviving.addAll(kept);
        requireState("the cluster after " + loss, stored, Long.MAX_VALUE);
        requireLinearizable(requests, kept, loss);
        for (String watcher : watchers) {
            Await.that("the " + watcher + " has received every write", TIMEOUT, () -> {
                Set<Long> received =
                        ClientRequest.keysIn(Files.readString(workstation.file("/root/" + watcher + ".log")));
                return kept.stream().allMatch(write -> received.contains(write.key()));
            });
        }
    }

    /** Checks a state that ends with the given key. A write without an acknowledgment may or may not be present. */
    void requireState(String description, Set<Long> keys, long lastKey) {
        assertThat(surviving.stream()
                        .filter(write -> write.key() <= lastKey && !keys.contains(write.key()))
                        .map(ClientRequest::key)
                        .limit(10))
                .as("acknowledged writes that are missing from %s", description)
                .isEmpty();
        assertThat(keys.stream()
                        .filter(key -> key > lastKey || discarded.contains(key))
                        .limit(10))
                .as("later or discarded writes in %s", description)
                .isEmpty();
    }

    List<ClientRequest> survivingWrites() {
        return List.copyOf(surviving);
    }

    /** An abandoned epoch has its own history, so its reads need not see the writes that were kept. */
    static void requireLinearizable(List<ClientRequest> requests, List<ClientRequest> kept, AnnouncedLoss loss) {
        Set<Long> keys = kept.stream().map(ClientRequest::key).collect(Collectors.toSet());
        List<Operation> history = new ArrayList<>();
        for (ClientRequest request : requests) {
            if (keys.contains(request.key()) && (request.write() || isCheckedRead(request, loss))) {
                String key = "app/" + request.key();
                Outcome outcome = request.write()
                        ? new Outcome.Written(List.of(request.revision()))
                        : new Outcome.Seen(
                                request.status() == 404
                                        ? Map.of()
                                        : Map.of(key, new Outcome.Version("1", request.revision())));
                history.add(new Operation(
                        history.size() + 1,
                        "writer",
                        TimeUnit.MILLISECONDS.toNanos(request.startMillis()) + 1,
                        TimeUnit.MILLISECONDS.toNanos(request.endMillis()),
                        request.write() ? Request.put(key, "1") : Request.get(key),
                        outcome));
            }
        }
        assertThat(HistoryChecker.check(history, CheckMode.VALUES_AND_REVISIONS))
                .isInstanceOf(Verdict.Linearizable.class);
    }

    private static boolean isCheckedRead(ClientRequest read, AnnouncedLoss loss) {
        return (read.status() == 200 || read.status() == 404) && !loss.abandonsEpochOf(read);
    }

    private List<ClientRequest> newRequests() throws IOException {
        return workstation.lines("/root/writer.log").stream()
                .skip(verifiedRequests)
                .map(ClientRequest::parse)
                .toList();
    }
}
