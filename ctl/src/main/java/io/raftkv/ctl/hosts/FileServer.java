package io.raftkv.ctl.hosts;

import io.raftkv.check.Daemon;
import io.raftkv.ctl.hosts.ChildProcess.BoundedOutput;
import io.raftkv.ctl.hosts.ChildProcess.OwnSession;
import io.raftkv.ctl.hosts.CommandRunner.CommandOutcome;
import io.raftkv.ctl.hosts.HostException.CommandFailure;
import io.raftkv.ctl.hosts.HostException.HostProblem;
import io.raftkv.ctl.hosts.LocalCommands.EnglishInUtf8;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A machine that keeps files for others: its SFTP service, and its shell where it lets us use one. Both go through one
 * connection.
 */
public final class FileServer {
    private static final String SERVICE = "sftp";

    private final OpenSsh ssh;
    private final Host host;
    private final String name;

    FileServer(OpenSsh ssh, String name) {
        this.ssh = ssh;
        this.host = new Host(name, ssh, false);
        this.name = name;
    }

    /**
     * How to get in.
     *
     * @param name for messages
     * @param destination as {@code ssh} takes it: {@code user@name}, or {@code ssh://user@name:port}
     * @param configuration of ssh instead of the user's and the system's, if given
     * @param identity the only key that is offered, if given
     */
    public record SshLogin(String name, String destination, Optional<Path> configuration, Optional<Path> identity) {}

    /** @throws HostException if there is no ssh on this machine; all else shows in what comes over the channel */
    public SftpChannel connect() {
        try {
            ProcessBuilder builder = new ProcessBuilder(OwnSession.of(ssh.subsystem(SERVICE)));
            EnglishInUtf8.putInto(builder.environment());
            return new SftpChannel(ssh, name, builder.start());
        } catch (IOException e) {
            throw ssh.notInstalled(e);
        }
    }

    /**
     * The digest of a file, computed where it is. Many accounts may only transfer files.
     *
     * @param path as SFTP takes it
     * @return in hexadecimal; empty if this account cannot do that
     */
    public Optional<String> sha256(String path, Duration limit) {
        try {
            CommandOutcome outcome = host.run(HostCommand.of("sh", "-c", "sha256sum <\"$1\"", SERVICE, path)
                    .within(limit));
            String digest = outcome.text().split(" ")[0];
            return digest.matches("[0-9a-f]{64}") ? Optional.of(digest) : Optional.empty();
        } catch (HostException noShell) {
            return Optional.empty();
        }
    }

    /** The streams to and from the SFTP service. It ends with this object, or with this process. */
    public static final class SftpChannel implements AutoCloseable {
        private static final int ERROR_BYTES_MAX = 16 << 10;
        private static final long END_MILLIS_MAX = 2_000;

        private final OpenSsh ssh;
        private final String name;
        private final Process process;
        private final BoundedOutput errors = new BoundedOutput(ERROR_BYTES_MAX);
        private final Thread reader;

        private SftpChannel(OpenSsh ssh, String name, Process process) {
            this.ssh = ssh;
            this.name = name;
            this.process = process;
            this.reader = Daemon.start("errors of ssh", this::readErrors);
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
            if (said.contains("subsystem request failed") || status == CommandFailure.NOT_FOUND_STATUS) {
                return new HostException(
                        HostProblem.COMMAND_NOT_FOUND,
                        name + ": the SSH server does not support SFTP: " + CommandFailure.lastLine(said),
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
}
