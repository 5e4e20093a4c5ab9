package io.raftkv.http.connection;

import io.raftkv.limit.Client;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client socket that avoids redundant system calls. By default, Jetty attempts two reads after each response and
 * removes the socket from the selector during every request. For small requests, these make up most of the system
 * calls.
 *
 * <p>The selector is level-triggered, so nothing is lost if a read is skipped or data arrives before a reader is
 * waiting.
 *
 * <p>The selector thread reads its sockets' requests and, through {@link #execute}, writes most of their responses.
 */
public final class ClientSocket extends SocketChannelEndPoint {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSocket.class);

    private static final int WRITE_BYTES_MAX = 256 << 10;

    private final Invocable.Task wakeReader = new Invocable.Task() {
        @Override
        public void run() {
            getFillInterest().fillable();
        }

        @Override
        public InvocationType getInvocationType() {
            return getFillInterest().getCallbackInvocationType();
        }
    };

    private final ManagedSelector selector;
    private final String address;
    private final int port;
    private volatile Client lastClient;
    private volatile SelectionKey key;
    private volatile boolean drained;
    private volatile boolean member;
    private volatile X509Certificate certificate;

    // The next three fields are guarded by this.
    private boolean readInterestSet;
    private boolean readerWaiting;
    private Runnable onInput;

    /**
     * The thread that is running a task for this socket. No lock is needed, because no other thread can see itself
     * here.
     */
    private Thread taskThread;

    public ClientSocket(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
        super(channel, selector, key, scheduler);
        this.selector = selector;
        this.key = key;
        this.address = channel.socket().getInetAddress().getHostAddress();
        this.port = channel.socket().getPort();
        this.lastClient = Client.ofAddress(address);
    }

    /** Returns the socket underlying an endpoint, unwrapping TLS if necessary. */
    public static ClientSocket of(EndPoint endPoint) {
        EndPoint socket = endPoint;
        while (socket instanceof EndPoint.Wrapper wrapper) {
            socket = wrapper.unwrap();
        }
        return (ClientSocket) socket;
    }

    /**
     * Runs a non-blocking task on the selector thread. A group commit completes dozens of requests at once, and a
     * single wakeup then writes all the responses and reads the next requests. Waking more threads would cost more than
     * the requests themselves.
     */
    public void execute(Runnable task) {
        if (selector.isRunning()) {
            selector.submit(unused -> run(task));
        } else {
            // No other thread will run the task, so run it here to avoid losing the response.
            run(task);
        }
    }

    /** Runs the task inline if called from one of this socket's tasks, otherwise through {@link #execute}. */
    void executeSoon(Runnable task) {
        if (taskThread == Thread.currentThread()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /** Returns the client's IP address. */
    public String address() {
        return address;
    }

    /** Returns the client that consists of only this connection. */
    public Client asClient() {
        return Client.ofConnection(address, port);
    }

    public void recordClient(Client client) {
        lastClient = client;
    }

    /** Returns the token of the last request, or otherwise the address. */
    public Client owner() {
        return lastClient.owner();
    }

    public void recordCertificate(X509Certificate verified) {
        certificate = verified;
    }

    /** Returns the certificate that identifies an etcd client, after its first RPC. */
    Optional<X509Certificate> certificate() {
        return Optional.ofNullable(certificate);
    }

    public void markAsMember() {
        member = true;
    }

    /** Returns whether another member of the cluster has sent a request on this socket. */
    public boolean isMember() {
        return member;
    }

    public ManagedSelector selector() {
        return selector;
    }

    /**
     * Registers a one-shot listener for when the client sends data, or either side closes the socket, while no read is
     * pending. Jetty alone would detect a disconnect only when a write fails. No data is consumed.
     *
     * @param listener a non-blocking listener, or {@code null} to clear it
     */
    public void onInput(Runnable listener) {
        synchronized (this) {
            onInput = listener;
            if (listener != null) {
                setReadInterest();
            }
        }
        if (!isOpen()) {
            notifyInputListener();
        }
    }

    private void notifyInputListener() {
        Runnable listener;
        synchronized (this) {
            listener = onInput;
            onInput = null;
        }
        if (listener != null) {
            execute(listener);
        }
    }

    @Override
    public void onClose(Throwable cause) {
        super.onClose(cause);
        notifyInputListener();
    }

    /** Runs a task on the selector thread. A failure does not prevent later tasks from running. */
    public void run(Runnable task) {
        taskThread = Thread.currentThread();
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("http connection task failed", e);
        } catch (Error error) {
            // An Error affects more than this connection, so pass it to the process-wide handler as on any other
            // thread.
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        } finally {
            taskThread = null;
        }
    }

    /**
     * Reads from the socket. A read that does not fill the buffer has drained the socket, so the next read waits for
     * the selector.
     */
    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        if (drained && !isInputShutdown()) {
            return 0;
        }
        int filled = super.fill(buffer);
        drained = filled >= 0 && buffer.limit() < buffer.capacity();
        return filled;
    }

    /**
     * Writes a large response in parts. For each attempt, the JDK copies all remaining bytes into direct buffers, however
     * few the socket accepts, and the thread keeps these buffers.
     */
    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
        if (BufferUtil.remaining(buffers) <= WRITE_BYTES_MAX) {
            return super.flush(buffers);
        }
        for (ByteBuffer buffer : buffers) {
            while (buffer.hasRemaining()) {
                ByteBuffer part = buffer.slice(buffer.position(), Math.min(buffer.remaining(), WRITE_BYTES_MAX));
                boolean complete = super.flush(part);
                buffer.position(buffer.position() + part.position());
                if (!complete) {
                    return false;
                }
            }
        }
        return true;
    }

    @Override
    protected synchronized void needsFillInterest() {
        readerWaiting = true;
        setReadInterest();
    }

    private void setReadInterest() {
        if (!readInterestSet) {
            readInterestSet = true;
            super.needsFillInterest();
        }
    }

    /** Keeps the read interest registered if a reader is waiting for the data. */
    @Override
    public synchronized Runnable onSelected() {
        int ready = key.readyOps();
        if ((ready & SelectionKey.OP_READ) == 0) {
            return super.onSelected();
        }
        drained = false;
        notifyInputListener();
        boolean hadReader = readerWaiting;
        readerWaiting = false;
        if (ready == SelectionKey.OP_READ && hadReader) {
            return wakeReader;
        }
        readInterestSet = false;
        Runnable task = super.onSelected();
        return ready == SelectionKey.OP_READ ? null : task;
    }

    @Override
    public void replaceKey(SelectionKey newKey) {
        key = newKey;
        super.replaceKey(newKey);
    }
}
