package io.raftkv.it.edge;

import io.raftkv.it.cluster.TestNode;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends one request, and reads the response at a fixed rate. */
final class SlowReadingClient implements Closeable {
    private static final int RECEIVE_BUFFER_BYTES = 4096;
    private static final int LARGE_RECEIVE_BUFFER_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final String target;
    private final Pace pace;
    private long bytesRead;
    private boolean open = true;
    private Duration end = Duration.ZERO;

    /** The read rate, in bytes per second. */
    enum Pace {
        /** Only checks whether the connection is still open. */
        NOTHING(0),
        /** Never idle, but below the server's minimum rate of 32 KiB per second. */
        TOO_SLOW(4 << 10),
        /** Slightly above the minimum rate. */
        FAST_ENOUGH(40 << 10);

        private final int bytesPerSecond;

        Pace(int bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }
    }

    private SlowReadingClient(SocketChannel channel, String target, Pace pace) {
        this.channel = channel;
        this.target = target;
        this.pace = pace;
    }

    /** Connects and sends the request. */
    static SlowReadingClient of(TestNode node, String target, Pace pace) throws IOException {
        SocketChannel channel = SocketChannel.open();
        channel.setOption(
                StandardSocketOptions.SO_RCVBUF,
                pace == Pace.FAST_ENOUGH ? LARGE_RECEIVE_BUFFER_BYTES : RECEIVE_BUFFER_BYTES);
        URI url = URI.create(node.url("/"));
        channel.connect(new InetSocketAddress(url.getHost(), url.getPort()));
        String head = "GET " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        channel.write(ByteBuffer.wrap(head.getBytes(StandardCharsets.US_ASCII)));
        channel.configureBlocking(false);
        return new SlowReadingClient(channel, target, pace);
    }

    Pace pace() {
        return pace;
    }

    /** Returns the number of bytes read, including the headers. */
    long bytesRead() {
        return bytesRead;
    }

    boolean isOpen() {
        return open;
    }

    /** Returns the time from the request until the client noticed the disconnect. */
    Duration end() {
        return end;
    }

    /** Reads the bytes that the pace allows in {@code soFar}, the time since the request. */
    void readAtPace(Duration soFar) {
        if (open) {
            readDueBytes(soFar);
            end = soFar;
        }
    }

    private void readDueBytes(Duration soFar) {
        long due = pace.bytesPerSecond * soFar.toMillis() / 1000 - bytesRead;
        try {
            if (pace != Pace.FAST_ENOUGH && isReset()) {
                open = false;
                return;
            }
            while (due > 0) {
                int read = channel.read(ByteBuffer.allocate((int) Math.min(due, 8192)));
                if (read <= 0) {
                    open = read == 0;
                    return;
                }
                bytesRead += read;
                due -= read;
            }
        } catch (IOException reset) {
            open = false;
        }
    }

    /**
     * Detects a disconnect by writing, because unread data hides the end of the stream. A closed connection responds
     * with a reset, while an open one ignores the byte until the response is complete.
     */
    private boolean isReset() {
        try {
            channel.write(ByteBuffer.wrap(new byte[] {'\n'}));
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    @Override
    public String toString() {
        return pace + " of " + target;
    }
}
