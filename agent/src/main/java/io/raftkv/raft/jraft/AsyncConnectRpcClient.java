package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import io.raftkv.util.DaemonThreads;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Connects on threads of its own. The engine asks for connections while it holds its locks, and to look up a name or to
 * reach a host that is gone can take half a minute. So whoever asks waits only for the time that was given, and only
 * once for a host that does not answer. A candidate calls all voters one after the other, first for the pre-vote and
 * again for the vote, and answers nobody in the meantime. If some hosts are gone, this keeps the candidates in step, and
 * they take each other's votes again and again.
 */
final class AsyncConnectRpcClient extends BoltRpcClient {
    private static final long UNREACHABLE_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The library lets a connection take as long as the request, and that may be a day for a snapshot. */
    private static final long DIAL_MILLIS_MAX = 5_000;

    private final Map<Endpoint, Long> backoffUntilNanos = new ConcurrentHashMap<>();
    /** How many threads wait for a connection to it. Another thread that asks the library for one would wait too. */
    private final Map<Endpoint, Integer> pendingDials = new ConcurrentHashMap<>();

    private final PeerTrafficRecorder traffic = new PeerTrafficRecorder();
    private final ExecutorService dialExecutor = Executors.newCachedThreadPool(DaemonThreads.factory("raft-dial"));

    AsyncConnectRpcClient(com.alipay.remoting.rpc.RpcClient client) {
        super(client);
    }

    PeerTrafficRecorder traffic() {
        return traffic;
    }

    @Override
    public void shutdown() {
        dialExecutor.shutdownNow();
        super.shutdown();
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint, Object request, InvokeContext context, InvokeCallback callback, long timeoutMillis)
            throws InterruptedException, RemotingException {
        Object sent = request instanceof RequestVoteRequest vote ? VoterMatchIndexField.attach(vote) : request;
        InvokeCallback counted = traffic.recordRequest(endpoint, sent, callback);
        try {
            // Before it sends entries, the engine makes sure that there is a connection.
            if (request instanceof AppendEntriesRequest || super.checkConnection(endpoint)) {
                super.invokeAsync(endpoint, sent, context, counted, timeoutMillis);
            } else {
                dial(endpoint, () -> {
                    try {
                        super.invokeSync(endpoint, pingRequest(), null, Math.min(timeoutMillis, DIAL_MILLIS_MAX));
                        super.invokeAsync(endpoint, sent, context, counted, timeoutMillis);
                    } catch (InterruptedException | RemotingException | RuntimeException failure) {
                        // Never on the caller's thread, however soon it fails. The caller may hold the lock of a
                        // replicator; the callback would take it a second time, and the engine releases it only once.
                        counted.complete(null, failure);
                    }
                    return null;
                });
            }
        } catch (RemotingException e) {
            traffic.recordFailure(endpoint);
            throw e;
        }
    }

    /** Before most requests the engine asks for a connection, and sends nothing without one. */
    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        boolean connected = super.checkConnection(endpoint, createIfAbsent && !pendingDials.containsKey(endpoint));
        if (!connected && createIfAbsent) {
            traffic.recordFailure(endpoint);
        }
        return connected;
    }

    /** The engine uses it to connect, and for nothing else. */
    @Override
    public Object invokeSync(Endpoint endpoint, Object request, InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        Long backoffUntil = backoffUntilNanos.get(endpoint);
        long startNanos = System.nanoTime();
        if (backoffUntil != null && startNanos - backoffUntil < 0) {
            // Starts to connect but does not wait. The next call will find the connection.
            checkConnection(endpoint, true);
            throw new RemotingException(endpoint + " was recently unreachable; reconnecting");
        }
        try {
            Object response = dial(endpoint, () -> super.invokeSync(endpoint, request, context, timeoutMillis))
                    .get(2 * timeoutMillis, TimeUnit.MILLISECONDS); // to connect, and to get the answer
            backoffUntilNanos.remove(endpoint);
            return response;
        } catch (ExecutionException | TimeoutException e) {
            long now = System.nanoTime();
            boolean timedOut = now - startNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 2;
            if (timedOut) {
                backoffUntilNanos.put(endpoint, now + UNREACHABLE_BACKOFF_NANOS);
            }
            throw e.getCause() instanceof RemotingException refused
                    ? refused
                    : new RemotingException(endpoint + " does not respond: " + e);
        }
    }

    static PingRequest pingRequest() {
        return PingRequest.newBuilder()
                .setSendTimestamp(System.currentTimeMillis())
                .build();
    }

    private <T> CompletableFuture<T> dial(Endpoint endpoint, Callable<T> call) throws RemotingException {
        CompletableFuture<T> result = new CompletableFuture<>();
        pendingDials.merge(endpoint, 1, Integer::sum);
        try {
            dialExecutor.execute(() -> {
                try {
                    result.complete(call.call());
                } catch (Exception e) {
                    result.completeExceptionally(e);
                } finally {
                    pendingDials.computeIfPresent(endpoint, (same, threads) -> threads == 1 ? null : threads - 1);
                }
            });
        } catch (RejectedExecutionException closed) {
            pendingDials.remove(endpoint);
            throw new RemotingException("the client is closed");
        }
        return result;
    }
}
