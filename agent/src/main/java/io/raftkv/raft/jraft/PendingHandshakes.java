package io.raftkv.raft.jraft;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The connections to a Raft port that have not proved who they are. The oldest makes room for a new one: a member needs a
 * moment for its proof, so those who only hold connections open cannot keep it out. Safe for any thread.
 */
final class PendingHandshakes {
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
