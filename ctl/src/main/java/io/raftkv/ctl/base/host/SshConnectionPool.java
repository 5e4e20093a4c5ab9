package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages the multiplexed connections that commands to the same host share (ssh_config(5), ControlMaster). The control
 * sockets are in a private directory that is removed on close.
 */
final class SshConnectionPool implements AutoCloseable {
    private static final Pattern NAME = Pattern.compile("raftkvctl-ssh-(\\d+)-.*");
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    /** A socket address has 108 bytes, including the terminating NUL (unix(7)). */
    private static final int SOCKET_BYTES_MAX = 107;
    /** The length of the hexadecimal SHA-1 that ssh substitutes for {@code %C}. */
    private static final int HASH_BYTES = 40;
    /** A dot and 16 random characters, which ssh appends while creating the socket. */
    private static final int TEMP_SUFFIX_BYTES = 17;
    /** Matches paths that ssh neither expands nor splits. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[A-Za-z0-9_./-]*");

    private final String program;
    private final Path directory;
    private final Thread hook = new Thread(this::disconnect, "close ssh connections");

    private SshConnectionPool(String program, Path directory) {
        this.program = program;
        this.directory = directory;
    }

    /**
     * @param program {@code ssh} or its replacement
     * @param environment supplies {@code XDG_RUNTIME_DIR}, which is already private and is not stored on disk
     */
    static SshConnectionPool open(String program, Map<String, String> environment) {
        // Files.createTempDirectory generates names that are too long for a socket path in a login session's directory.
        String name = "raftkvctl-ssh-" + ProcessHandle.current().pid() + "-"
                + Integer.toHexString(new SecureRandom().nextInt());
        Path base = Stream.of(environment.getOrDefault("XDG_RUNTIME_DIR", ""), "/tmp")
                .map(Path::of)
                .filter(path -> canHoldSockets(path.resolve(name)) && Files.isWritable(path))
                .findFirst()
                .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
        removeStaleDirectories(base);
        try {
            Path directory = Files.createDirectory(
                    base.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            SshConnectionPool connections = new SshConnectionPool(program, directory);
            Runtime.getRuntime().addShutdownHook(connections.hook);
            return connections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean canHoldSockets(Path directory) {
        String path = directory.toString();
        return PLAIN_PATH.matcher(path).matches()
                && path.length() + "/".length() + HASH_BYTES + TEMP_SUFFIX_BYTES <= SOCKET_BYTES_MAX;
    }

    String program() {
        return program;
    }

    /** Returns the ControlPath. {@code %C} is a hash of the user, host and port, so the name has a fixed length. */
    String controlPath() {
        // Without a usable socket path, each command opens its own connection.
        return canHoldSockets(directory) ? directory.resolve("%C").toString() : "none";
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException termination) {
            return; // the shutdown hook disconnects
        }
        disconnect();
    }

    private void disconnect() {
        try (Stream<Path> sockets = Files.list(directory)) {
            for (Path socket : sockets.toList()) {
                // The socket identifies the connection, but ssh still requires a host argument.
                List<String> exit = List.of(program, "-F", "none", "-S", socket.toString(), "-O", "exit", "--", "host");
                ChildProcess.run(exit, CommandInput.EMPTY, OutputStream.nullOutputStream(), EXIT_TIMEOUT);
            }
            remove(directory);
        } catch (IOException | RuntimeException e) {
            // Any remaining connection closes automatically after its idle timeout.
        }
    }

    /** Removes directories left by killed processes, whose connections close automatically. */
    private static void removeStaleDirectories(Path base) {
        try (Stream<Path> entries = Files.list(base)) {
            for (Path entry : entries.toList()) {
                Matcher name = NAME.matcher(entry.getFileName().toString());
                if (name.matches()
                        && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
                    remove(entry);
                }
            }
        } catch (IOException | RuntimeException ignored) {
            // The directory belongs to another user or is being removed concurrently.
        }
    }

    private static void remove(Path directory) throws IOException {
        try (Stream<Path> sockets = Files.list(directory)) {
            for (Path socket : sockets.toList()) {
                Files.deleteIfExists(socket);
            }
        }
        Files.deleteIfExists(directory);
    }
}
