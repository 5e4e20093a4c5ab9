package io.raftkv.limit;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.LimitKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A limit that all clients share, with a reserve above it. Below the limit, one client may use everything. Above the
 * limit, a client may hold only as much as was still free in the reserve. The client that has exhausted the limit
 * therefore gets nothing from the reserve, and a second client that keeps growing stops at half of the reserve.
 *
 * <p>Thread-safe. Callbacks run without the lock.
 */
public final class SharedLimit {
    private final LimitKind kind;
    private final long max;
    private final long reserve;
    private final String rejection;
    private final LimitLog log;

    // These fields and those of the permits are guarded by this.
    private final Map<Client, Long> held = new HashMap<>();
    /** The waiting permits in arrival order, by client. A client moves to the end when it is served. */
    private final Map<Client, Set<Permit>> waiting = new LinkedHashMap<>();

    private long used;

    /** @param rejection the error message for clients */
    public SharedLimit(LimitKind kind, long max, long reserve, String rejection, LimitLog log) {
        this.kind = kind;
        this.max = max;
        this.reserve = reserve;
        this.rejection = rejection;
        this.log = log;
    }

    /** Returns a limit for which waiting is normal, so that it neither rejects requests nor is reported. */
    public static SharedLimit unreported(long max, long reserve) {
        return new SharedLimit(LimitKind.REQUESTS, max, reserve, "", new LimitLog(System::nanoTime));
    }

    /** Returns a permit that holds nothing yet. */
    public Permit permitFor(Client client) {
        return new Permit(this, client);
    }

    long max() {
        return max;
    }

    synchronized boolean tryGrow(Permit permit, long total) {
        if (total <= permit.amount) {
            return true;
        }
        if (permit.closed || !fits(permit.client, total - permit.amount)) {
            return false;
        }
        resize(permit, total);
        return true;
    }

    synchronized boolean tryGrowInTurn(Permit permit, long total) {
        return !waiting.containsKey(permit.client) && tryGrow(permit, total);
    }

    void shrink(Permit permit, long total) {
        List<Runnable> granted;
        synchronized (this) {
            if (total >= permit.amount) {
                return;
            }
            resize(permit, total);
            granted = grantWaiting();
        }
        granted.forEach(Runnable::run);
    }

    void await(Permit permit, long total, Runnable onGranted) {
        List<Runnable> granted;
        synchronized (this) {
            if (permit.closed) {
                return;
            }
            resize(permit, 0);
            permit.wanted = total;
            permit.onGranted = onGranted;
            waiting.computeIfAbsent(permit.client, first -> new LinkedHashSet<>())
                    .add(permit);
            granted = grantWaiting();
        }
        granted.forEach(Runnable::run);
    }

    void close(Permit permit) {
        List<Runnable> granted;
        synchronized (this) {
            permit.closed = true;
            if (permit.onGranted != null) {
                dequeue(permit);
            } else if (permit.amount == 0) {
                return;
            }
            resize(permit, 0);
            granted = grantWaiting();
        }
        granted.forEach(Runnable::run);
    }

    ApiException overloaded() {
        return new ApiException(ErrorCode.OVERLOADED, rejection);
    }

    void recordRejection(Client client) {
        log.recordRejection(kind, max, () -> topClient(client));
    }

    void recordDelay(Client client) {
        log.recordDelay(kind, max, () -> topClient(client));
    }

    private boolean fits(Client client, long amount) {
        return used + amount <= max || held.getOrDefault(client, 0L) + amount <= max + reserve - used;
    }

    private void resize(Permit permit, long total) {
        long change = total - permit.amount;
        if (change != 0) {
            permit.amount = total;
            used += change;
            held.merge(permit.client, change, (before, added) -> before + added == 0 ? null : before + added);
        }
    }

    private List<Runnable> grantWaiting() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Runnable> granted = new ArrayList<>();
        for (Permit next = nextThatFits(); next != null; next = nextThatFits()) {
            granted.add(next.onGranted);
            dequeue(next);
            resize(next, next.wanted);
        }
        return granted;
    }

    /** Returns {@code null} if no client's oldest waiting permit fits. */
    private Permit nextThatFits() {
        if (used < max + reserve) {
            for (Set<Permit> permits : waiting.values()) {
                Permit oldest = permits.iterator().next();
                if (fits(oldest.client, oldest.wanted)) {
                    return oldest;
                }
            }
        }
        return null;
    }

    private void dequeue(Permit permit) {
        permit.onGranted = null;
        Set<Permit> permits = waiting.remove(permit.client);
        permits.remove(permit);
        if (!permits.isEmpty()) {
            waiting.put(permit.client, permits);
        }
    }

    /** Ranks the clients by the amount that they hold or are waiting for. */
    private synchronized ClientUsage topClient(Client ifUnused) {
        Map<Client, Long> demand = new HashMap<>(held);
        demand.putIfAbsent(ifUnused, 0L);
        waiting.forEach((client, permits) -> permits.forEach(permit -> demand.merge(client, permit.wanted, Long::sum)));
        return Client.heaviest(demand);
    }
}
