package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.raft.PeerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The questions of a join, over the network.
 *
 * @param mine a hello that does not name our cluster, because the answer must not depend on who we are
 */
public record JoinProbe(PeerClient client, Supplier<PeerHello> mine) implements PeerProbe {
    private static final int ANSWER_MILLIS_MAX = 2000;

    @Override
    public Optional<VersionResponse> versionAt(String url) {
        return answer(client.version(url));
    }

    @Override
    public Optional<PeerHello> helloAt(String url) {
        return answer(client.hello(url, mine.get()));
    }

    private static <T> Optional<T> answer(CompletableFuture<T> asked) {
        try {
            return Optional.of(asked.get(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException nobodyThere) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public boolean listens(PeerAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), ANSWER_MILLIS_MAX);
            return true;
        } catch (IOException nobodyThere) {
            return false;
        }
    }
}
