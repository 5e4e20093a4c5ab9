package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Caches each peer's last hello and its arrival time. The data is informational: no decision depends on it alone. */
public final class PeerHelloCache {
    private final Map<String, ReceivedHello> byId = new ConcurrentHashMap<>();
    private final LongSupplier nanoClock;

    public PeerHelloCache(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @param newest the incarnation that sent the hello, or a later one that has since contacted this node */
    private record ReceivedHello(PeerHello hello, long atNanos, Incarnation newest) {
        boolean isReplaced() {
            return newest.bootId() != hello.bootId();
        }
    }

    /** @param firstNanos the time of the first contact with this run of the process */
    private record Incarnation(long bootId, long firstNanos) {}

    public void update(PeerHello hello) {
        byId.compute(
                hello.nodeId(),
                (id, last) -> new ReceivedHello(hello, nanoClock.getAsLong(), incarnationOf(hello, last)));
    }

    /**
     * Records an incoming hello, which a starting node sends before it can respond. The hello is unverified, so it can
     * only shorten the node's {@link #uptime}, and only until the next response.
     */
    public void onIncomingHello(PeerHello caller) {
        byId.computeIfPresent(
                caller.nodeId(),
                (id, last) -> caller.bootId() > last.hello().bootId()
                        ? new ReceivedHello(last.hello(), last.atNanos(), incarnationOf(caller, last))
                        : last);
    }

    private Incarnation incarnationOf(PeerHello hello, ReceivedHello last) {
        return last != null && last.newest().bootId() == hello.bootId()
                ? last.newest()
                : new Incarnation(hello.bootId(), nanoClock.getAsLong());
    }

    /**
     * Returns a lower bound on a node's uptime: the reported value plus the local time elapsed since. If the node
     * reports none, or has not responded since it started, uptime is measured from the first contact.
     */
    public Duration uptime(String nodeId) {
        ReceivedHello update = byId.get(nodeId);
        if (update == null) {
            return Duration.ZERO;
        }
        Long reportedMillis = update.hello().uptimeMillis();
        long now = nanoClock.getAsLong();
        return reportedMillis == null || update.isReplaced()
                ? Duration.ofNanos(now - update.newest().firstNanos())
                : Duration.ofMillis(reportedMillis).plusNanos(now - update.atNanos());
    }

    /** Returns a node's last hello, unless it is older than {@code maxAge}. */
    public Optional<PeerHello> recent(String nodeId, Duration maxAge) {
        ReceivedHello update = byId.get(nodeId);
        return update == null || nanoClock.getAsLong() - update.atNanos() > maxAge.toNanos()
                ? Optional.empty()
                : Optional.of(update.hello());
    }
}
