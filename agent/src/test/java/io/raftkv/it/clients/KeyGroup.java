package io.raftkv.it.clients;

import io.raftkv.linearizability.Outcome;
import io.raftkv.linearizability.Request;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Three keys that share batches and lists, and are therefore checked together, with their last seen revisions. */
final class KeyGroup {
    private final String prefix;
    private final List<String> keys;
    private final Map<String, Long> lastSeenRevisions = new ConcurrentHashMap<>();
    private final AtomicInteger values = new AtomicInteger();
    private final AtomicInteger operationsLeft;

    /** @param operations the number of operations after which clients move on, which bounds the unknown outcomes */
    KeyGroup(int number, int operations) {
        prefix = "group" + number + "/";
        keys = List.of(prefix + "a", prefix + "b", prefix + "c");
        operationsLeft = new AtomicInteger(operations);
    }

    /** Claims one of the group's operations, or returns false if none is left. */
    boolean take() {
        return operationsLeft.getAndDecrement() > 0;
    }

    Request readAll() {
        return Request.get(keys.toArray(String[]::new));
    }

    Request drawRead(Random random) {
        return Request.get(key(random));
    }

    /** Returns a random request. Conditions use the last seen revisions, which may be outdated. */
    Request draw(Random random) {
        int kind = random.nextInt(100);
        String key = key(random);
        if (kind < 38) {
            return Request.get(key);
        }
        if (kind < 46) {
            return readAll();
        }
        if (kind < 64) {
            return Request.put(key, value());
        }
        if (kind < 71) {
            return Request.delete(key);
        }
        if (kind < 78) {
            return Request.when(Request.put(key, value()), key, 0);
        }
        if (kind < 89) {
            long known = lastSeenRevisions.getOrDefault(key, 0L);
            Request.Write write =
                    random.nextInt(5) == 0 && known != 0 ? Request.delete(key) : Request.put(key, value());
            return Request.when(write, key, known);
        }
        return batch(random);
    }

    /** Records the revisions in a response. */
    void learn(Request request, Outcome outcome) {
        if (outcome instanceof Outcome.Seen seen) {
            seen.versions().forEach((key, version) -> lastSeenRevisions.put(key, version.revision()));
        } else if (outcome instanceof Outcome.Refused refused && refused.revision() != Outcome.Refused.UNREPORTED) {
            lastSeenRevisions.put(refused.key(), refused.revision());
        } else if (outcome instanceof Outcome.Written written && request instanceof Request.Write write) {
            for (int i = 0; i < written.revisions().size(); i++) {
                lastSeenRevisions.put(
                        write.changes().get(i).key(), written.revisions().get(i));
            }
        }
    }

    private Request batch(Random random) {
        Request.Write batch = new Request.Write(
                List.of(),
                keys.stream()
                        .filter(key -> random.nextInt(3) > 0)
                        .map(key -> new Request.Change(key, random.nextInt(6) == 0 ? null : value()))
                        .toList());
        if (batch.changes().isEmpty()) {
            return readAll();
        }
        for (int conditions = random.nextInt(3); conditions > 0; conditions--) {
            String key = key(random);
            batch = Request.when(batch, key, lastSeenRevisions.getOrDefault(key, 0L));
        }
        return batch;
    }

    private String key(Random random) {
        return keys.get(random.nextInt(keys.size()));
    }

    private String value() {
        return "v" + values.incrementAndGet();
    }
}
