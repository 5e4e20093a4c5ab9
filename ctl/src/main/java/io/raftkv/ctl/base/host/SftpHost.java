package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A machine that keeps files for others: its SFTP service, and its shell where it lets us use one. Both go through one
 * connection.
 */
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

    /** @throws HostException if there is no ssh on this machine; all else shows in what comes over the channel */
    public SftpChannel connect() {
        try {
            ProcessBuilder builder = new ProcessBuilder(DetachedSession.of(ssh.subsystem(SERVICE)));
            CommandLocale.applyTo(builder.environment());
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
