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
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(1);

    public byte[] bytes() {
        return host.read(path, BYTES_MAX);
    }

    /** @return empty where there is none */
    public Optional<byte[]> bytesIfExists() {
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
    public String decode(byte[] saved) {
        try {
            return TextFile.decode(path, saved);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String text() {
        return decode(bytes());
    }

    public ConfigFile settings() {
        return ConfigFile.read(path, bytes());
    }

    public RemoteFilePermissions permissions() {
        String[] fields = host.require(host.privileged("stat", "-L", "-c", "%a %u:%g", "--", path))
                .text()
                .strip()
                .split(" ");
        return new RemoteFilePermissions(fields[0], fields[1]);
    }

    /** The file that this one leads to, if it is a link: to write there leaves the link as it is. */
    public RemoteFile resolveLinks() {
        String target = host.require(
                        HostCommand.of("readlink", "-e", "--", path).asRoot(host.usesSudo()))
                .text();
        return new RemoteFile(host, target.lines().findFirst().orElse(path));
    }

    public RemoteFile withSuffix(String suffix) {
        return new RemoteFile(host, path + suffix);
    }

    /** Whole or not at all. */
    public void write(byte[] bytes, RemoteFilePermissions permissions) {
        try {
            host.copy(
                    () -> new ByteArrayInputStream(bytes),
                    "the configuration",
                    new HostFile(path, permissions.mode(), Optional.of(permissions.owner())),
                    COPY_TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void write(String text, RemoteFilePermissions permissions) {
        write(text.getBytes(StandardCharsets.UTF_8), permissions);
    }

    public void delete() {
        host.run(host.privileged("rm", "-f", "--", path));
    }

    /** @return why the agent there would not start with this text in this place, in its own words; empty if it would */
    public List<String> validate(String text, RemoteFilePermissions permissions, AgentInstallation agent) {
        RemoteFile candidate = withSuffix(".next");
        try {
            candidate.write(text, permissions);
            return agent.validate(candidate.path());
        } finally {
            candidate.delete();
        }
    }
}
