package io.raftkv.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's socket that asks the kernel only what is not known already. Jetty tries to read twice after each answer,
 * and takes the socket off the selector's list for the time of every request. With small requests, these were most of
 * the system calls.
 *
 * <p>The selector reports a readable socket again and again until it is read. So nothing is lost when a read is left
 * out, or when data comes before anybody waits for it.
 *
 * <p>The selector's thread does all the work of its sockets: it reads requests, and {@link #execute} lets it write
 * answers.
 */
public final class ClientSocket extends SocketChannelEndPoint {
    private static final Logger LOG = LoggerFactory.getLogger(ClientSocket.class);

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
    private volatile SelectionKey key;
    private volatile boolean drained;
    private volatile boolean member;

    // All three under the lock of this object.
    private boolean readInterestSet;
    private boolean readerWaiting;
    private Runnable onInput;

    /** The thread that runs a task of this socket. Needs no lock: no other thread can find itself here. */
    private Thread taskThread;

    public ClientSocket(SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler) {
        super(channel, selector, key, scheduler);
        this.selector = selector;
        this.key = key;
    }

    /** The socket below an end point, which may be one of TLS. */
    static ClientSocket of(EndPoint endPoint) {
        EndPoint socket = endPoint;
        while (socket instanceof EndPoint.Wrapper wrapper) {
            socket = wrapper.unwrap();
        }
        return (ClientSocket) socket;
    }

    /**
     * Runs what never waits on the selector's thread. A group commit answers dozens of requests at once: one thread,
     * woken once, then writes all these answers and reads the next requests. Waking more threads would cost more than
     * the requests themselves.
     */
    public void execute(Runnable task) {
        if (selector.isRunning()) {
            selector.submit(unused -> run(task));
        } else {
            // No other thread will run it, and a late answer is better than none.
            run(task);
        }
    }

    /** At once if the caller is such a task of this socket. */
    void executeSoon(Runnable task) {
        if (taskThread == Thread.currentThread()) {
            task.run();
        } else {
            execute(task);
        }
    }

    void markAsMember() {
        member = true;
    }

    /** Returns whether another member of the cluster has sent a request on this socket. */
    boolean isMember() {
        return member;
    }

    public ManagedSelector selector() {
        return selector;
    }

    /**
     * Tells once that the client has sent more or has closed its end, while nobody reads. Jetty would notice that a client
     * has left only when a write to it fails. Nothing is read for this.
     *
     * @param listener must not wait; {@code null} for nobody
     */
    synchronized void onInput(Runnable listener) {
        onInput = listener;
        if (listener != null) {
            setReadInterest();
        }
    }

    /** On the selector's thread. If a task fails, the next ones still run. */
    public void run(Runnable task) {
        taskThread = Thread.currentThread();
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("http connection task failed", e);
        } catch (Error error) {
            // This is not the problem of one connection: the process decides, as for every other thread.
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        } finally {
            taskThread = null;
        }
    }

    /** A read that leaves room in the buffer has emptied the socket. The next one waits for the selector. */
    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        if (drained && !isInputShutdown()) {
            return 0;
        }
        int filled = super.fill(buffer);
        drained = filled >= 0 && buffer.limit() < buffer.capacity();
        return filled;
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

    /** The selector goes on watching a socket whose data is awaited. */
    @Override
    public synchronized Runnable onSelected() {
        int ready = key.readyOps();
        if ((ready & SelectionKey.OP_READ) == 0) {
            return super.onSelected();
        }
        drained = false;
        if (onInput != null) {
            execute(onInput);
            onInput = null;
        }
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
