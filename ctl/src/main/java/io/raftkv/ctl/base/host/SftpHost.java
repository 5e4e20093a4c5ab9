package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Provides access to a file server's SFTP subsystem and, if permitted, its shell. Both share one SSH connection. */
public final class SftpHost {
    private static final String SERVICE = "sftp";

    private final SshCommandRunner ssh;
    private final Host host;
    private final String name;

    SftpHost(SshCommandRunner ssh, String name) {
        this.ssh = ssh;
        this.host = new Host(name, ssh, false);
        this.name = name;
    }

    /** @throws HostException if ssh cannot be started; all other failures surface on the channel */
    public SftpChannel connect() {
        try {
            ProcessBuilder builder = new ProcessBuilder(SetsidCommandWrapper.of(ssh.subsystem(SERVICE)));
            CommandLocale.applyTo(builder.environment());
            return new SftpChannel(ssh, name, builder.start());
        } catch (IOException e) {
            throw ssh.startFailure(e);
        }
    }

    /**
     * Computes a file's digest on the server.
     *
     * @param path the SFTP path
     * @return the hexadecimal digest, or empty if the account cannot compute it, as many accounts are restricted to
     *     file transfer
     */
    public Optional<String> sha256(String path, Duration timeout) {
        try {
            CommandOutcome outcome = host.run(HostCommand.of("sh", "-c", "sha256sum <\"$1\"", SERVICE, path)
                    .withTimeout(timeout));
            String digest = outcome.text().split(" ")[0];
            return digest.matches("[0-9a-f]{64}") ? Optional.of(digest) : Optional.empty();
        } catch (HostException noShell) {
            return Optional.empty();
        }
    }
}
