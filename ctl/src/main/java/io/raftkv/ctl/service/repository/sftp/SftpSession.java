package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.SftpChannel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import net.schmizz.concurrent.Promise;
import net.schmizz.sshj.common.LoggerFactory;
import net.schmizz.sshj.common.SSHException;
import net.schmizz.sshj.connection.channel.direct.Session;
import net.schmizz.sshj.connection.channel.direct.SessionFactory;
import net.schmizz.sshj.sftp.Request;
import net.schmizz.sshj.sftp.Response;
import net.schmizz.sshj.sftp.Response.StatusCode;
import net.schmizz.sshj.sftp.SFTPEngine;
import net.schmizz.sshj.sftp.SFTPException;
import net.schmizz.sshj.sftp.SFTPPacket;

/**
 * Runs sshj's SFTP engine over the pipes of an {@code ssh} process, and reports why the connection ended. Multiple
 * threads can have requests in flight at the same time.
 */
final class SftpSession implements AutoCloseable {
    /** The largest valid packet size. OpenSSH sends at most 256 KiB, but sshj would allocate up to 1 GiB. */
    private static final int PACKET_BYTES_MAX = 1 << 20;

    /** The reply timeout. SSH keepalives are not enough, because a server with a hung disk still responds to them. */
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

    /** The reply timeout during an fsync, which can take longer. */
    private static final Duration FSYNC_TIMEOUT = Duration.ofMinutes(2);

    private static final int SHELL_OUTPUT_BYTES_MAX = 120;

    private final SftpChannel channel;
    private final String server;
    private final SFTPEngine engine;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final ScheduledExecutorService watchdog =
            Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.create("sftp watch", task));
    private volatile long lastActivityNanos = System.nanoTime();
    private volatile Promise<Response, SFTPException> lastFsync;
    private HostException failure;

    /** One or more calls of the engine. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** A {@link Call} without a result. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    private SftpSession(SftpChannel channel, String server) throws IOException {
        this.channel = channel;
        this.server = server;
        this.engine = new SFTPEngine(pipes()) {
            @Override
            protected synchronized void transmit(SFTPPacket<Request> packet) throws IOException {
                if (inFlight.get() == 0) {
                    lastActivityNanos = System.nanoTime();
                }
                inFlight.incrementAndGet();
                try {
                    super.transmit(packet);
                } catch (IOException e) {
                    throw fail(channel::failure);
                }
            }
        };
        // The watchdog replaces sshj's timeout, which ignores a blocked write and expires on a slow but working link.
        engine.setTimeoutMs(0);
    }

    /**
     * Opens a session and performs the handshake.
     *
     * @param server the server's name, for messages
     * @throws SftpConnectionLostException if the server does not support SFTP or rejects the login
     */
    static SftpSession open(SftpChannel channel, String server) throws IOException {
        SftpSession session = new SftpSession(channel, server);
        session.watchdog.scheduleWithFixedDelay(session::checkTimeout, 1, 1, TimeUnit.SECONDS);
        // The handshake has its own thread, because reading a pipe cannot be interrupted.
        FutureTask<SFTPEngine> handshake = new FutureTask<>(session.engine::init);
        DaemonThreads.start("sftp handshake", handshake);
        try {
            handshake.get();
            return session;
        } catch (InterruptedException e) {
            session.close();
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw session.fail(channel::failure);
        }
    }

    /** Presents the channel as an sshj session. The engine calls only these few of the interfaces' many methods. */
    private SessionFactory pipes() {
        InvocationHandler handler = (session, method, arguments) -> switch (method.getName()) {
            case "startSession", "startSubsystem" -> session;
            case "getInputStream" -> new Replies(channel.in());
            case "getOutputStream" -> channel.out();
            case "getRemoteCharset" -> StandardCharsets.UTF_8;
            case "getLoggerFactory" -> LoggerFactory.DEFAULT;
            case "getRemoteSocketAddress" -> null;
            default -> throw new UnsupportedOperationException(method.getName());
        };
        Class<?>[] interfaces = {SessionFactory.class, Session.class, Session.Subsystem.class};
        return (SessionFactory) Proxy.newProxyInstance(Session.class.getClassLoader(), interfaces, handler);
    }

    /** Returns the engine. Send requests only within {@link #call} or {@link #run}. */
    SFTPEngine engine() {
        return engine;
    }

    /**
     * Runs requests, and distinguishes the failures that sshj reports with one exception type.
     *
     * @throws SftpException if the server rejected a request
     * @throws SftpConnectionLostException if the connection ended or the server violated the protocol
     */
    <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (SSHException e) {
            if (e.getCause() instanceof InterruptedException cause) {
                throw interrupted(cause);
            }
            if (e instanceof SFTPException status && status.getStatusCode() != StatusCode.UNKNOWN) {
                throw new SftpException(status);
            }
            throw fail(channel::failure);
        }
    }

    /** Like {@link #call}, for requests without a result. */
    void run(Action action) throws IOException {
        call(() -> {
            action.run();
            return true;
        });
    }

    private static CtlException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a server", null, cause);
    }

    /** Sends a request that makes the server fsync, and therefore has a longer timeout. */
    Promise<Response, SFTPException> requestFsync(Request request) throws IOException {
        Promise<Response, SFTPException> reply = engine.request(request);
        lastFsync = reply;
        return reply;
    }

    /** Fails the session if a reply is overdue. Called every second. */
    private void checkTimeout() {
        Duration timeout = lastFsync == null || lastFsync.isFulfilled() ? REPLY_TIMEOUT : FSYNC_TIMEOUT;
        if (inFlight.get() > 0 && System.nanoTime() - lastActivityNanos > timeout.toNanos()) {
            fail(() -> new HostException(
                    HostProblem.HOST_TIMEOUT,
                    server + ": the SFTP server has not responded for " + HumanDuration.format(timeout),
                    "check that host for a hung disk or network mount"));
        }
    }

    /**
     * Closes the session, which fails all pending and later requests.
     *
     * @param reason called only if no failure has been recorded yet
     */
    private synchronized SftpConnectionLostException fail(Supplier<HostException> reason) {
        if (failure == null) {
            failure = reason.get();
            close();
        }
        return new SftpConnectionLostException(failure);
    }

    synchronized boolean isLost() {
        return failure != null;
    }

    @Override
    public void close() {
        watchdog.shutdownNow();
        channel.close();
    }

    /** Checks the length of each packet before the engine reads it, and records the replies for the watchdog. */
    private final class Replies extends FilterInputStream {
        private int packetBytesLeft;

        Replies(InputStream pipe) {
            super(new BufferedInputStream(pipe));
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                if (packetBytesLeft == 0) {
                    packetBytesLeft = Integer.BYTES + peekPacketLength();
                }
                int count = Math.min(length, packetBytesLeft);
                new DataInputStream(in).readFully(target, offset, count);
                packetBytesLeft -= count;
                if (packetBytesLeft == 0) {
                    lastActivityNanos = System.nanoTime();
                    inFlight.decrementAndGet();
                }
                return count;
            } catch (IOException e) {
                throw fail(channel::failure);
            }
        }

        private int peekPacketLength() throws IOException {
            in.mark(Integer.BYTES);
            int length = new DataInputStream(in).readInt();
            in.reset();
            if (length <= 0 || length > PACKET_BYTES_MAX) {
                throw shellOutputError();
            }
            return length;
        }

        /** Reports login shell output, which appears as a very large packet length. */
        private IOException shellOutputError() throws IOException {
            byte[] text = in.readNBytes(Math.min(in.available(), SHELL_OUTPUT_BYTES_MAX));
            String line = new String(text, StandardCharsets.UTF_8).strip().replaceFirst("(?s)\\p{Cntrl}.*", "");
            return fail(() -> new HostException(
                    HostProblem.HOST_COMMAND_FAILED,
                    server + ": the login shell prints text that interferes with SFTP: " + line,
                    "in ~/.bashrc on that host, print only to a terminal: [ -t 1 ] && echo …; or in its"
                            + " sshd_config: Subsystem sftp internal-sftp"));
        }
    }
}
