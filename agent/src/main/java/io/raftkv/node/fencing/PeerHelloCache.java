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

    public void heard(PeerHello hello) {
        byId.compute(
                hello.nodeId(), (id, last) -> new ReceivedHello(hello, nanoClock.getAsLong(), lifeOf(hello, last)));
    }

    /**
     * A node that starts calls before it answers. Anybody can claim that, so it only shortens the node's {@link
     * #uptime}, and only until its next answer.
     */
    public void calledBy(PeerHello caller) {
        byId.computeIfPresent(
                caller.nodeId(),
                (id, last) -> caller.bootId() > last.hello().bootId()
                        ? new ReceivedHello(last.hello(), last.atNanos(), lifeOf(caller, last))
                        : last);
    }

    private Incarnation lifeOf(PeerHello hello, ReceivedHello last) {
        return last != null && last.newest().bootId() == hello.bootId()
                ? last.newest()
                : new Incarnation(hello.bootId(), nanoClock.getAsLong());
    }

    /**
     * For how long a node has run at least: what it said, and the time since on this node's clock. One that does not
     * say it, or has not answered since its start, has run since it was first heard.
     */
    public Duration uptime(String nodeId) {
        ReceivedHello heard = byId.get(nodeId);
        if (heard == null) {
            return Duration.ZERO;
        }
        Long said = heard.hello().uptimeMillis();
        long now = nanoClock.getAsLong();
        return said == null || heard.isReplaced()
                ? Duration.ofNanos(now - heard.newest().firstNanos())
                : Duration.ofMillis(said).plusNanos(now - heard.atNanos());
    }

    /** The last introduction of a node, if it is not older than {@code maxAge}. */
    public Optional<PeerHello> recent(String nodeId, Duration maxAge) {
        ReceivedHello heard = byId.get(nodeId);
        return heard == null || nanoClock.getAsLong() - heard.atNanos() > maxAge.toNanos()
                ? Optional.empty()
                : Optional.of(heard.hello());
    }
}
