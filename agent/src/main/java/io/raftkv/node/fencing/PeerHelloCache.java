package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The last hello of every other agent, and when it came. For display only: no decision depends on it alone. */
public final class PeerHelloCache {
    private final Map<String, ReceivedHello> byId = new ConcurrentHashMap<>();
    private final LongSupplier nanoClock;

    public PeerHelloCache(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @param newest the life of the hello, or a later one that has called since */
    private record ReceivedHello(PeerHello hello, long atNanos, Incarnation newest) {
        boolean isReplaced() {
            return newest.bootId() != hello.bootId();
        }
    }

    /** @param firstNanos when this life of a process was first heard */
    private record Incarnation(long bootId, long firstNanos) {}

    public void update(PeerHello hello) {
        byId.compute(
                hello.nodeId(),
                (id, last) -> new ReceivedHello(hello, nanoClock.getAsLong(), incarnationOf(hello, last)));
    }

    /**
     * A node that starts calls before it answers. Anybody can claim that, so it only shortens the node's {@link
     * #uptime}, and only until its next answer.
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
     * For how long a node has run at least: what it said, and the time since on this node's clock. One that does not
     * say it, or has not answered since its start, has run since it was first heard.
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

    /** The last introduction of a node, if it is not older than {@code maxAge}. */
    public Optional<PeerHello> recent(String nodeId, Duration maxAge) {
        ReceivedHello update = byId.get(nodeId);
        return update == null || nanoClock.getAsLong() - update.atNanos() > maxAge.toNanos()
                ? Optional.empty()
                : Optional.of(update.hello());
    }
}
