package io.raftkv.it.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates loopback ports for agents that a test restarts. The ports are below Linux's ephemeral range (from 32768),
 * and each test JVM has its own range, so no other process takes a port while its agent is down. The last 1,000 ports
 * are not reused.
 */
public final class FreePorts {
    /** The playground of {@code raftkvctl} chooses from 20000 upwards. */
    private static final int LOWEST = 10_000;

    private static final int PORTS_PER_FORK = 2_500;
    private static final int FORKS = 4;
    private static final int RECENT_MAX = 1_000;
    private static final Set<Integer> RECENT = new LinkedHashSet<>();

    private FreePorts() {}

    public static synchronized int next() {
        int fork = Integer.getInteger("raftkv.fork", 1);
        int lowest = LOWEST + (fork - 1) % FORKS * PORTS_PER_FORK;
        for (int attempt = 0; attempt < 10 * PORTS_PER_FORK; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(lowest, lowest + PORTS_PER_FORK);
            if (!RECENT.contains(port) && isFree(port)) {
                RECENT.add(port);
                if (RECENT.size() > RECENT_MAX) {
                    RECENT.remove(RECENT.iterator().next());
                }
                return port;
            }
        }
        throw new AssertionError("no port is free from " + lowest + " to " + (lowest + PORTS_PER_FORK - 1));
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
