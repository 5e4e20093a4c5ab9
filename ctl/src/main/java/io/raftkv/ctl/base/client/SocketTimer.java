package io.raftkv.ctl.base.client;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Enforces a deadline by closing a socket. A socket's own timeout is not enough, because it does not apply to writes,
 * and restarts with every byte that arrives.
 */
final class SocketTimer {
    private SocketTimer() {}

    /** Reads and writes on a socket. */
    interface Operation<T> {
        T run() throws IOException;
    }

    /**
     * Runs an operation, and aborts it at the deadline.
     *
     * @param tcp the socket below any TLS socket, because closing a TLS socket would wait for a blocked write
     * @throws SocketTimeoutException if the deadline has closed the socket
     */
    static <T> T within(Deadline deadline, Socket tcp, Operation<T> operation) throws IOException {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        CompletableFuture<Void> unused = finished.orTimeout(deadline.remainingMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(timedOut -> {
                    discard(tcp);
                    return null;
                });
        try {
            T result = operation.run();
            if (finished.complete(null)) {
                return result;
            }
        } catch (IOException e) {
            if (finished.complete(null)) {
                throw e;
            }
        }
        throw new SocketTimeoutException("the deadline has passed");
    }

    static void discard(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is not used again, so the error is irrelevant.
        }
    }
}
