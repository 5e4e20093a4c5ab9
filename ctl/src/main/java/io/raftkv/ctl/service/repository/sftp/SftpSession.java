package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.SftpChannel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Sends requests and receives replies using SFTP version 3 (draft-ietf-secsh-filexfer-02), which all servers support.
 * Multiple threads can have requests in flight at the same time.
 */
final class SftpSession implements AutoCloseable {
    private static final int INIT = 1;
    private static final int VERSION_REPLY = 2;
    private static final int VERSION = 3;
    /** The largest valid packet size. OpenSSH sends at most 256 KiB. */
    private static final int PACKET_BYTES_MAX = 1 << 20;

    /** The reply timeout. SSH keepalives are not enough, because a server with a hung disk still responds to them. */
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
    /** The reply timeout during an fsync, which can take longer. */
    private static final Duration FSYNC_TIMEOUT = Duration.ofMinutes(2);

    private static final int SHELL_OUTPUT_BYTES_MAX = 120;

    private final SftpChannel channel;
    private final String server;
    private final DataOutputStream out;
    private final DataInputStream in;
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, PendingSftpRequest> inFlight = new ConcurrentHashMap<>();
    private final CompletableFuture<Map<String, String>> handshake = new CompletableFuture<>();
    private final ScheduledExecutorService watchdog;
    private volatile long lastActivityNanos = System.nanoTime();
    private SftpConnectionLostException failure;

    private SftpSession(SftpChannel channel, String server) {
        this.channel = channel;
        this.server = server;
        this.out = new DataOutputStream(channel.out());
        this.in = new DataInputStream(channel.in());
        this.watchdog = Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "sftp watch"));
    }

    static <T> T awaitResult(CompletableFuture<T> future) throws IOException {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a server", null, e);
        } catch (ExecutionException e) {
            throw new SftpConnectionLostException(((SftpConnectionLostException) e.getCause()).reason);
        }
    }

    /**
     * Opens a session and performs the handshake.
     *
     * @param server the server's name, for messages
     * @throws SftpConnectionLostException if the server does not support SFTP or rejects the login
     */
    static SftpSession open(SftpChannel channel, String server) throws IOException {
        SftpSession session = new SftpSession(channel, server);
        daemon(session::readReplies, "sftp replies").start();
        session.watchdog.scheduleWithFixedDelay(session::checkTimeout, 1, 1, TimeUnit.SECONDS);
        session.sendInit();
        awaitResult(session.handshake);
        return session;
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = DaemonThreads.create(name, task);
        return thread;
    }

    private void sendInit() {
        try {
            synchronized (out) {
                out.writeInt(5);
                out.writeByte(INIT);
                out.writeInt(VERSION);
                out.flush();
            }
        } catch (IOException ended) {
            // The reader thread reports the cause.
        }
    }

    /** Returns the names and versions of the server's protocol extensions. */
    Map<String, String> extensions() throws IOException {
        return awaitResult(handshake);
    }

    PendingSftpRequest send(int type, SftpRequestFields head) {
        return send(type, head, new byte[0], 0, false);
    }

    /** Sends a request that makes the server fsync, and therefore has a longer timeout. */
    PendingSftpRequest sendFsync(int type, SftpRequestFields head) {
        return send(type, head, new byte[0], 0, true);
    }

    /**
     * Sends a request with a payload.
     *
     * @param length the number of bytes of {@code data} to send after the fields
     */
    PendingSftpRequest send(int type, SftpRequestFields head, byte[] data, int length) {
        return send(type, head, data, length, false);
    }

    private PendingSftpRequest send(int type, SftpRequestFields head, byte[] data, int length, boolean forcing) {
        PendingSftpRequest pending = new PendingSftpRequest(new CompletableFuture<>(), forcing);
        int id = ids.incrementAndGet();
        if (inFlight.isEmpty()) {
            lastActivityNanos = System.nanoTime();
        }
        inFlight.put(id, pending);
        try {
            synchronized (out) {
                out.writeInt(1 + Integer.BYTES + head.bytes.size() + length);
                out.writeByte(type);
                out.writeInt(id);
                head.bytes.writeTo(out);
                out.write(data, 0, length);
                out.flush();
            }
        } catch (IOException e) {
            fail(channel::failure);
        }
        synchronized (this) {
            if (failure != null) {
                pending.reply().completeExceptionally(failure);
            }
        }
        return pending;
    }

    private void readReplies() {
        try {
            readHandshake();
            while (true) {
                int length = in.readInt();
                if (length < 1 + Integer.BYTES || length > PACKET_BYTES_MAX) {
                    throw new IOException("invalid SFTP packet length: " + length + " bytes");
                }
                byte[] packet = new byte[length];
                in.readFully(packet);
                lastActivityNanos = System.nanoTime();
                ByteBuffer body = ByteBuffer.wrap(packet);
                int type = body.get();
                PendingSftpRequest pending = inFlight.remove(body.getInt());
                if (pending != null) {
                    pending.reply().complete(new SftpReply(type, body));
                }
            }
        } catch (IOException | RuntimeException e) {
            fail(channel::failure);
        }
    }

    private void readHandshake() throws IOException {
        byte[] start = in.readNBytes(Integer.BYTES);
        int length = start.length < Integer.BYTES ? 0 : ByteBuffer.wrap(start).getInt();
        if (start.length > 0 && (length < 1 + Integer.BYTES || length > PACKET_BYTES_MAX)) {
            throw shellOutputError(start);
        }
        byte[] packet = new byte[length];
        in.readFully(packet);
        if (length == 0 || packet[0] != VERSION_REPLY) {
            throw new IOException("the server did not send an SFTP handshake");
        }
        SftpReply reply =
                new SftpReply(VERSION_REPLY, ByteBuffer.wrap(packet, 1 + Integer.BYTES, length - 1 - Integer.BYTES));
        Map<String, String> extensions = new TreeMap<>();
        while (reply.body().hasRemaining()) {
            extensions.put(reply.text(), reply.text());
        }
        lastActivityNanos = System.nanoTime();
        handshake.complete(extensions);
    }

    /** Reports login shell output, which precedes the first packet and is parsed as a very large packet length. */
    private IOException shellOutputError(byte[] start) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.write(start);
        while (in.available() > 0 && text.size() < SHELL_OUTPUT_BYTES_MAX) {
            text.write(in.read());
        }
        String line = text.toString(StandardCharsets.UTF_8)
                .strip()
                .lines()
                .findFirst()
                .orElse("");
        fail(() -> new HostException(
                HostProblem.HOST_COMMAND_FAILED,
                server + ": the login shell prints text that interferes with SFTP: "
                        + line.replaceAll("\\p{Cntrl}.*", ""),
                "in ~/.bashrc on that host, print only to a terminal: [ -t 1 ] && echo …; or in its"
                        + " sshd_config: Subsystem sftp internal-sftp"));
        return new IOException("received text instead of an SFTP handshake");
    }

    /** Fails the session if a reply is overdue. Called every second. */
    private void checkTimeout() {
        boolean forcing = inFlight.values().stream().anyMatch(PendingSftpRequest::forcing);
        Duration timeout = forcing ? FSYNC_TIMEOUT : REPLY_TIMEOUT;
        boolean expectsReply = !handshake.isDone() || !inFlight.isEmpty();
        if (expectsReply && System.nanoTime() - lastActivityNanos > timeout.toNanos()) {
            fail(() -> new HostException(
                    HostProblem.HOST_TIMEOUT,
                    server + ": the SFTP server has not responded for " + HumanDuration.format(timeout),
                    "check that host for a hung disk or network mount"));
        }
    }

    /**
     * Closes the session and fails all pending requests.
     *
     * @param reason called only if no failure has been recorded yet
     */
    private void fail(Supplier<HostException> reason) {
        synchronized (this) {
            if (failure == null) {
                failure = new SftpConnectionLostException(reason.get());
            }
        }
        close();
        handshake.completeExceptionally(failure);
        inFlight.values().forEach(pending -> pending.reply().completeExceptionally(failure));
    }

    synchronized boolean isLost() {
        return failure != null;
    }

    @Override
    public void close() {
        watchdog.shutdownNow();
        channel.close();
    }
}
