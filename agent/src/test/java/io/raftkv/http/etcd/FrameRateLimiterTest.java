package io.raftkv.http.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.connection.ClientSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http2.frames.PingFrame;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.junit.jupiter.api.Test;

final class FrameRateLimiterTest {
    @Test
    void shouldAllow20000PingsAnd2000OtherFramesInEachSecond() throws IOException {
        AtomicLong nanos = new AtomicLong();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SocketChannel channel = SocketChannel.open(server.getLocalSocketAddress())) {
            FrameRateLimiter limiter = new FrameRateLimiter(new ClientSocket(channel, null, null, null), nanos::get);
            for (int second = 0; second < 2; second++) {
                nanos.set(TimeUnit.SECONDS.toNanos(second));

                assertThat(Collections.nCopies(20_001, new PingFrame(false)).stream()
                                .takeWhile(limiter::onEvent)
                                .count())
                        .isEqualTo(20_000);
                assertThat(Collections.nCopies(2001, new ResetFrame(1, 0)).stream()
                                .takeWhile(limiter::onEvent)
                                .count())
                        .isEqualTo(2000);
            }
        }
    }
}
