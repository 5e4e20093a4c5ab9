package io.raftkv.node.watch;

import io.raftkv.limit.Client;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A round-robin queue over clients, so that one client's many watchers do not delay another client's watcher. It holds
 * each watcher at most once, so {@code watch.max_streams} bounds it.
 */
final class WatcherQueue {
    private final Map<Client, Set<Watcher>> byClient = new LinkedHashMap<>();
    private final UnsentBytesBudget budget;

    WatcherQueue(UnsentBytesBudget budget) {
        this.budget = budget;
    }

    void add(Watcher watcher) {
        byClient.computeIfAbsent(watcher.client, first -> new LinkedHashSet<>()).add(watcher);
    }

    /** @return whether the watcher was queued */
    boolean remove(Watcher watcher) {
        Set<Watcher> watchers = byClient.get(watcher.client);
        boolean removed = watchers != null && watchers.remove(watcher);
        if (removed && watchers.isEmpty()) {
            byClient.remove(watcher.client);
        }
        return removed;
    }

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    /** Returns whether the budget admits the client of any queued watcher. */
    boolean hasNext() {
        return nextClient().isPresent();
    }

    /** Returns the next admitted client's first watcher, which stays queued, and moves that client to the end. */
    Watcher next() {
        Client client = nextClient().orElseThrow();
        Set<Watcher> watchers = byClient.remove(client);
        byClient.put(client, watchers);
        return watchers.iterator().next();
    }

    private Optional<Client> nextClient() {
        return isEmpty() || budget.isExhausted()
                ? Optional.empty()
                : byClient.keySet().stream().filter(budget::admits).findFirst();
    }
}
