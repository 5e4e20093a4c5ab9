package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Finds unused loopback ports.
 *
 * <p>The ports are outside Linux's ephemeral range (32768 to 60999), so that an outgoing connection cannot take an
 * agent's port while the agent is down.
 */
public final class FreePortFinder {
    // A port looks free while its agent is down, so test processes that run in parallel each set their own range.
    private static final int FIRST_PORT = Integer.getInteger("raftkv.ports.first", 20_000);
    private static final int PORT_COUNT = Integer.getInteger("raftkv.ports.count", 12_000);

    /** Ports are tried in order from a random offset, so a process uses its whole range before it repeats a port. */
    private static int offset = RandomGenerator.getDefault().nextInt(PORT_COUNT);

    private FreePortFinder() {}

    /** @throws IOException if there are not enough free ports */
    public static synchronized List<Integer> choose(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int attempt = 0; held.size() < count; attempt++) {
                if (attempt == PORT_COUNT) {
                    throw new IOException("cannot find " + count + " free loopback ports between " + FIRST_PORT
                            + " and " + (FIRST_PORT + PORT_COUNT - 1));
                }
                offset = (offset + 1) % PORT_COUNT;
                tryBind(FIRST_PORT + offset, held);
            }
            return held.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static void tryBind(int port, List<ServerSocket> held) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1);
            held.add(socket);
        } catch (IOException inUse) {
            socket.close();
        }
    }
}
