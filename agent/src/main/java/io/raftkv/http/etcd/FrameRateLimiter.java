package io.raftkv.http.etcd;

import io.raftkv.http.connection.ClientSocket;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http2.frames.PingFrame;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RateControl;

/**
 * Closes an HTTP/2 connection that floods the node with pings, resets or other frames without data. Jetty's default of
 * 128 per second is too low: Go clients send a ping for each round trip, and cancel many RPCs at once.
 */
public final class FrameRateLimiter implements RateControl {
    private static final int PINGS_PER_SECOND = 20_000;
    private static final int OTHER_FRAMES_PER_SECOND = 2000;
    /** Jetty queues the replies without a limit while the client does not read. */
    private static final int FRAMES_WHILE_BLOCKED_MAX = 5000;

    private final ClientSocket socket;
    private final LongSupplier nanoClock;
    private long windowStartNanos;
    private int pings;
    private int otherFrames;
    private int framesWhileBlocked;

    public FrameRateLimiter(EndPoint endPoint, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.windowStartNanos = nanoClock.getAsLong();
        this.socket = ClientSocket.of(endPoint);
    }

    @Override
    public synchronized boolean onEvent(Object frame) {
        long now = nanoClock.getAsLong();
        if (now - windowStartNanos >= TimeUnit.SECONDS.toNanos(1)) {
            windowStartNanos = now;
            pings = 0;
            otherFrames = 0;
        }
        framesWhileBlocked = socket.getWriteFlusher().isPending() ? framesWhileBlocked + 1 : 0;
        boolean allowed = framesWhileBlocked <= FRAMES_WHILE_BLOCKED_MAX
                && (frame instanceof PingFrame
                        ? ++pings <= PINGS_PER_SECOND
                        : ++otherFrames <= OTHER_FRAMES_PER_SECOND);
        if (!allowed && framesWhileBlocked > 0) {
            socket.execute(socket::close); // a GOAWAY could not be written
        }
        return allowed;
    }
}
