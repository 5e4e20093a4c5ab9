package io.raftkv.raft.jraft;

import com.alipay.remoting.Connection;
import com.alipay.remoting.rpc.RpcClient;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection that leads to the wrong node, so that the member's name is resolved again. A node that has taken
 * over a member's IP address responds to that member's requests with ENOENT ("Peer id not found"). The engine would
 * retry on the same connection forever.
 */
final class WrongPeerDetector {
    private static final Logger LOG = LoggerFactory.getLogger(WrongPeerDetector.class);
    /** Limits the rate of TLS handshakes while a DNS record is outdated. */
    private static final long CLOSE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RpcClient transport;
    private final Map<Endpoint, Long> closedNanos = new HashMap<>();

    WrongPeerDetector(RpcClient transport) {
        this.transport = transport;
    }

    /** Returns a callback that checks the response after delivering it. */
    InvokeCallback checking(Endpoint member, InvokeCallback callback) {
        return new InvokeCallback() {
            @Override
            public void complete(Object response, Throwable failure) {
                callback.complete(response, failure);
                if (response instanceof ErrorResponse error && error.getErrorCode() == RaftError.ENOENT.getNumber()) {
                    disconnect(member, error.getErrorMsg());
                }
            }

            @Override
            public Executor executor() {
                return callback.executor();
            }
        };
    }

    /** Avoids the transport's {@code closeConnection}, which permanently disables reconnection in the background. */
    private void disconnect(Endpoint member, String reason) {
        String key = transport.getAddressParser().parse(member.toString()).getUniqueKey();
        Connection connection = transport.getConnectionManager().get(key);
        if (connection != null && tryAcquire(member)) {
            LOG.info(
                    "reconnecting, because the member's address may have changed peer={} ip={} reason=\"{}\"",
                    member,
                    connection.getRemoteIP(),
                    reason);
            connection.close();
        }
    }

    private synchronized boolean tryAcquire(Endpoint member) {
        long now = System.nanoTime();
        Long last = closedNanos.get(member);
        if (last != null && now - last < CLOSE_INTERVAL_NANOS) {
            return false;
        }
        closedNanos.put(member, now);
        return true;
    }
}
