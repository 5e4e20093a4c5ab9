package io.raftkv.raft.jraft;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the Raft port's unauthenticated connections by evicting the oldest. A member authenticates quickly, so clients
 * that hold idle connections cannot lock it out. Thread-safe.
 */
final class PendingHandshakeLimiter {
    static final int CONNECTIONS_MAX = 256;

    private final Set<Channel> oldestFirst = new LinkedHashSet<>();

    void add(Channel connection) {
        addAndEvict(connection).ifPresent(Channel::close);
        connection.closeFuture().addListener(closed -> remove(connection));
    }

    private synchronized Optional<Channel> addAndEvict(Channel connection) {
        oldestFirst.add(connection);
        if (oldestFirst.size() <= CONNECTIONS_MAX) {
            return Optional.empty();
        }
        Channel oldest = oldestFirst.iterator().next();
        oldestFirst.remove(oldest);
        return Optional.of(oldest);
    }

    synchronized void remove(Channel connection) {
        oldestFirst.remove(connection);
    }
}
