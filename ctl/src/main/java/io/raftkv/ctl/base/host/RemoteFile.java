package io.raftkv.ctl.base.host;

import io.raftkv.config.ConfigFile;
import io.raftkv.disk.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A small file on a host that tells a node what to do: its configuration, or what belongs to that. The text passes through
 * this process only: no command line, journal or message ever has it.
 *
 * @param path absolute
 */
public record RemoteFile(Host host, String path) {
    private static final int BYTES_MAX = 1 << 20;
    private static final Duration COPY_MAX = Duration.ofMinutes(1);

    public byte[] bytes() {
        return host.read(path, BYTES_MAX);
    }

    /** @return empty where there is none */
    public Optional<byte[]> bytesIfAny() {
        try {
            return Optional.of(bytes());
        } catch (HostException e) {
            if (e.problem() == HostProblem.HOST_FILE_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** However it was saved. */
    public String decoded(byte[] saved) {
        try {
            return TextFile.decode(path, saved);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String text() {
        return decoded(bytes());
    }

    public ConfigFile settings() {
        return ConfigFile.read(path, bytes());
    }

    public RemoteFilePermissions rights() {
        String[] found = host.require(host.privileged("stat", "-L", "-c", "%a %u:%g", "--", path))
                .text()
                .strip()
                .split(" ");
        return new RemoteFilePermissions(found[0], found[1]);
    }

    /** The file that this one leads to, if it is a link: to write there leaves the link as it is. */
    public RemoteFile followed() {
        String target = host.require(
                        HostCommand.of("readlink", "-e", "--", path).asRoot(host.usesSudo()))
                .text();
        return new RemoteFile(host, target.lines().findFirst().orElse(path));
    }

    public RemoteFile beside(String suffix) {
        return new RemoteFile(host, path + suffix);
    }

    /** Whole or not at all. */
    public void write(byte[] bytes, RemoteFilePermissions rights) {
        try {
            host.copy(
                    () -> new ByteArrayInputStream(bytes),
                    "the configuration",
                    new HostFile(path, rights.mode(), Optional.of(rights.owner())),
                    COPY_MAX);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void write(String text, RemoteFilePermissions rights) {
        write(text.getBytes(StandardCharsets.UTF_8), rights);
    }

    public void delete() {
        host.run(host.privileged("rm", "-f", "--", path));
    }

    /** @return why the agent there would not start with this text in this place, in its own words; empty if it would */
    public List<String> problemsWith(String text, RemoteFilePermissions rights, AgentInstallation agent) {
        RemoteFile trial = beside(".next");
        try {
            trial.write(text, rights);
            return agent.validate(trial.path());
        } finally {
            trial.delete();
        }
    }
}
