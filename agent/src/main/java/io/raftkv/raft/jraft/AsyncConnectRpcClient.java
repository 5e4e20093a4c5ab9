package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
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
 * An RPC client that connects on background threads. The engine requests connections while holding its locks, and a DNS
 * lookup or a connection to a dead host can take 30 seconds. Callers therefore wait only for their timeout, and only
 * once for an unresponsive host.
 *
 * <p>A candidate contacts all voters sequentially, for both the pre-vote and the vote, and handles no requests
 * meanwhile. Waiting for dead hosts would keep candidates in lockstep and cause repeated split votes.
 */
final class AsyncConnectRpcClient extends BoltRpcClient {
    private static final long UNREACHABLE_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Connect timeout. The library would use the request's timeout, which may be a day for a snapshot. */
    private static final long DIAL_MILLIS_MAX = 5_000;

    private final Map<Endpoint, Long> backoffUntilNanos = new ConcurrentHashMap<>();
    /**
     * Number of threads connecting to each endpoint. Any other thread that asked the library for that connection would
     * also block.
     */
    private final Map<Endpoint, Integer> pendingDials = new ConcurrentHashMap<>();

    /** The index of each peer's last acknowledgment, or 0 if the peer had not fsynced that index. */
    private final Map<String, Long> fsyncedIndexes = new ConcurrentHashMap<>();

    private final PeerTrafficRecorder traffic = new PeerTrafficRecorder();
    private final WrongPeerDetector wrongPeers;
    private final ExecutorService dialExecutor = Executors.newCachedThreadPool(DaemonThreads.factory("raft-dial"));

    private volatile CommitNotifier commitNotifier = new CommitNotifier(peerId -> {});

    AsyncConnectRpcClient(com.alipay.remoting.rpc.RpcClient client) {
        super(client);
        wrongPeers = new WrongPeerDetector(client);
    }

    void reportReplicationTo(CommitNotifier notifier) {
        commitNotifier = notifier;
    }

    long fsyncedIndex(PeerId peer) {
        return fsyncedIndexes.getOrDefault(peer.toString(), 0L);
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
        Object sent = withExtensionFields(request);
        InvokeCallback counted =
                traffic.recordRequest(endpoint, sent, wrongPeers.checking(endpoint, track(sent, callback)));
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
                        // Never run the callback on the caller's thread, even after an immediate failure. The caller
                        // may hold a replicator's lock; the callback would acquire it again, and the engine releases it
                        // only once.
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

    private static Object withExtensionFields(Object request) {
        if (request instanceof RequestVoteRequest vote) {
            return VoterMatchIndexField.attach(vote);
        }
        return request instanceof ReadIndexRequest read ? ReadIndexProcessor.attachTerm(read) : request;
    }

    /** Reports replication to the commit notifier, and returns the callback to send the request with. */
    private InvokeCallback track(Object request, InvokeCallback callback) {
        if (!(request instanceof AppendEntriesRequest append)) {
            return request instanceof ReadIndexRequest
                    ? new InlineResponseCallback(callback, true, response -> {})
                    : callback;
        }
        commitNotifier.onSent(append);
        // The callback must not retain the entries.
        String peerId = append.getPeerId();
        int entries = append.getEntriesCount();
        long lastIndex = append.getPrevLogIndex() + entries;
        // The next entries for a lagging member are read from the disk.
        boolean upToDate = lastIndex >= append.getCommittedIndex();
        return new InlineResponseCallback(callback, upToDate, response -> {
            fsyncedIndexes.put(peerId, ExtensionField.NOT_FSYNCED.read((Message) response) == 0 ? lastIndex : 0);
            if (entries > 0) {
                commitNotifier.onAcknowledged(peerId, lastIndex, (AppendEntriesResponse) response);
            }
        });
    }

    /**
     * Counts a missing connection as a failure, because the engine calls this before most requests and then sends
     * nothing.
     */
    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        boolean connected = super.checkConnection(endpoint, createIfAbsent && !pendingDials.containsKey(endpoint));
        if (!connected && createIfAbsent) {
            traffic.recordFailure(endpoint);
        }
        return connected;
    }

    /** Sends a request with a bounded wait. The engine uses this method only to connect. */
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
                    // One timeout each for the connection and the response.
                    .get(2 * timeoutMillis, TimeUnit.MILLISECONDS);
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
