package io.raftkv.ctl.base.host;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/** The streams to and from an SFTP subsystem. The session ends when this channel is closed or this process exits. */
public final class SftpChannel implements AutoCloseable {
    private static final int ERROR_BYTES_MAX = 16 << 10;
    private static final long EXIT_TIMEOUT_MILLIS = 2_000;

    private final SshCommandRunner ssh;
    private final String name;
    private final Process process;
    private final BoundedOutputStream errors = new BoundedOutputStream(ERROR_BYTES_MAX);
    private final Thread reader;

    SftpChannel(SshCommandRunner ssh, String name, Process process) {
        this.ssh = ssh;
        this.name = name;
        this.process = process;
        this.reader = DaemonThreads.start("errors of ssh", this::readErrors);
    }

    private void readErrors() {
        try (InputStream from = process.getErrorStream()) {
            from.transferTo(errors);
        } catch (IOException closed) {
            // The stream closes when the process exits.
        }
    }

    public InputStream in() {
        return process.getInputStream();
    }

    public OutputStream out() {
        return process.getOutputStream();
    }

    /** Returns the reason that the session ended or failed to start. */
    public HostException failure() {
        try {
            if (!process.waitFor(EXIT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                process.destroy(); // only after a timeout, because this closes the streams and discards unread output
                process.waitFor(EXIT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            }
            reader.join(EXIT_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        String stderr = errors.redactedText();
        int status = process.isAlive() ? 0 : process.exitValue();
        if (stderr.contains("subsystem request failed") || status == HostFailureClassifier.NOT_FOUND_STATUS) {
            return new HostException(
                    HostProblem.COMMAND_NOT_FOUND,
                    name + ": the SSH server does not support SFTP: " + HostFailureClassifier.lastLine(stderr),
                    "in sshd_config on the host: Subsystem sftp internal-sftp");
        }
        return ssh.failure(stderr);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }
}
