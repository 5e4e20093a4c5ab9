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
 * <p>The ports are below Linux's ephemeral range (32768 and up), so that an outgoing connection cannot take an agent's
 * port while the agent is down.
 */
public final class FreePortFinder {
    private static final int RANGE_START = 20_000;
    private static final int RANGE_END = 32_000;
    private static final int ATTEMPTS_MAX = 10_000;

    private FreePortFinder() {}

    /** @throws IOException if there are not enough free ports */
    public static List<Integer> choose(int count) throws IOException {
        RandomGenerator random = RandomGenerator.getDefault();
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (int attempt = 0; held.size() < count; attempt++) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException("cannot find " + count + " free loopback ports between " + RANGE_START
                            + " and " + RANGE_END);
                }
                tryBind(random.nextInt(RANGE_START, RANGE_END), held);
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
