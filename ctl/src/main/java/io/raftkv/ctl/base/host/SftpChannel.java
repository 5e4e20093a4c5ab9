package io.raftkv.ctl.base.host;

import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/** The streams to and from the SFTP service. It ends with this object, or with this process. */
public final class SftpChannel implements AutoCloseable {
    private static final int ERROR_BYTES_MAX = 16 << 10;
    private static final long END_MILLIS_MAX = 2_000;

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
        } catch (IOException ended) {
            // with the process
        }
    }

    public InputStream in() {
        return process.getInputStream();
    }

    public OutputStream out() {
        return process.getOutputStream();
    }

    /** Why the service ended, or never began. */
    public HostException failure() {
        try {
            if (!process.waitFor(END_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                process.destroy(); // closes the streams, too: what an ended process said would be lost
                process.waitFor(END_MILLIS_MAX, TimeUnit.MILLISECONDS);
            }
            reader.join(END_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        String said = errors.redactedText();
        int status = process.isAlive() ? 0 : process.exitValue();
        if (said.contains("subsystem request failed") || status == HostFailureClassifier.NOT_FOUND_STATUS) {
            return new HostException(
                    HostProblem.COMMAND_NOT_FOUND,
                    name + ": the SSH server does not support SFTP: " + HostFailureClassifier.lastLine(said),
                    "in sshd_config on the host: Subsystem sftp internal-sftp");
        }
        return ssh.failure(said);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }
}
