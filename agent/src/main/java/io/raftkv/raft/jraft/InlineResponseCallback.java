package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Completes a successful AppendEntries or ReadIndex request on the network thread, which saves a wakeup. Other results
 * go to the engine's executor: a rejection may make the engine store a new term, and a failure may be reported while
 * the sender still holds a replicator's lock.
 *
 * @param mayRunInline false if even a success may cause disk I/O
 * @param afterSuccess runs after the engine has processed a successful response
 */
record InlineResponseCallback(InvokeCallback callback, boolean mayRunInline, Consumer<Object> afterSuccess)
        implements InvokeCallback {
    @Override
    public void complete(Object response, Throwable failure) {
        if (mayRunInline && isSuccess(response)) {
            deliver(response, failure);
            return;
        }
        try {
            callback.executor().execute(() -> deliver(response, failure));
        } catch (RejectedExecutionException e) {
            callback.complete(null, e); // as the RPC library does
        }
    }

    private void deliver(Object response, Throwable failure) {
        callback.complete(response, failure);
        if (isSuccess(response)) {
            afterSuccess.accept(response);
        }
    }

    private static boolean isSuccess(Object response) {
        return (response instanceof AppendEntriesResponse append && append.getSuccess())
                || (response instanceof ReadIndexResponse read && read.getSuccess());
    }
}
