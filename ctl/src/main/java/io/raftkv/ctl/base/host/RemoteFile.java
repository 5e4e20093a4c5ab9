package io.raftkv.ctl.base.host;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.disk.TextFileReader;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A small file on a host that belongs to a node's configuration. The content passes only through this process and never
 * appears in a command line, journal or message.
 *
 * @param path the absolute path
 */
public record RemoteFile(Host host, String path) {
    private static final int BYTES_MAX = 1 << 20;
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(1);

    public byte[] bytes() {
        return host.read(path, BYTES_MAX);
    }

    /** Returns the content, or empty if the file does not exist. */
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

    public String decode(byte[] saved) {
        return UncheckedIo.get(() -> TextFileReader.decode(path, saved));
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

    /** Returns the target if this file is a symbolic link. Writing to the target preserves the link. */
    public RemoteFile resolveLinks() {
        String target = host.require(
                        HostCommand.of("readlink", "-e", "--", path).asRoot(host.usesSudo()))
                .text();
        return new RemoteFile(host, target.lines().findFirst().orElse(path));
    }

    public RemoteFile withSuffix(String suffix) {
        return new RemoteFile(host, path + suffix);
    }

    /** Replaces the file atomically. */
    public void write(byte[] bytes, RemoteFilePermissions permissions) {
        UncheckedIo.run(() -> host.copy(
                () -> new ByteArrayInputStream(bytes),
                "the configuration",
                new HostFileSpec(path, permissions.mode(), Optional.of(permissions.owner())),
                COPY_TIMEOUT));
    }

    public void write(String text, RemoteFilePermissions permissions) {
        write(text.getBytes(StandardCharsets.UTF_8), permissions);
    }

    public void delete() {
        host.run(host.privileged("rm", "-f", "--", path));
    }

    /**
     * Validates the text with the host's agent.
     *
     * @return the agent's error messages, or an empty list if the agent would start with this text
     */
    public List<String> validate(String text, RemoteFilePermissions permissions, AgentInstaller agent) {
        RemoteFile candidate = withSuffix(".next");
        try {
            candidate.write(text, permissions);
            return agent.validate(candidate.path());
        } finally {
            candidate.delete();
        }
    }
}
