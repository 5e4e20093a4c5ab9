package io.raftkv.raft.jraft;

import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected connections at a limited rate, because any client can trigger a rejection and a member retries ten
 * times a second.
 */
final class RejectedConnectionLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RejectedConnectionLogger.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String event;
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    RejectedConnectionLogger(String event) {
        this.event = event;
    }

    void warn(Channel connection, String reason) {
        long last = warnedNanos.get();
        long now = System.nanoTime();
        if (now - last >= WARNING_INTERVAL_NANOS && warnedNanos.compareAndSet(last, now)) {
            LOG.warn("{} remote={} reason=\"{}\"", event, connection.remoteAddress(), reason);
        }
    }
}
