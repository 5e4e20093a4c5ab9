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
 * Probes other agents over the network during a join.
 *
 * @param mine a hello without the cluster's identity, because the response must not depend on the sender
 */
public record JoinProbe(PeerClient client, Supplier<PeerHello> mine) implements PeerProbe {
    private static final int TIMEOUT_MILLIS = 2000;

    @Override
    public Optional<VersionResponse> fetchVersion(String url) {
        return awaitResponse(client.version(url));
    }

    @Override
    public Optional<PeerHello> fetchHello(String url) {
        return awaitResponse(client.hello(url, mine.get()));
    }

    private static <T> Optional<T> awaitResponse(CompletableFuture<T> request) {
        try {
            return Optional.of(request.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unreachable) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public boolean isListening(PeerAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
