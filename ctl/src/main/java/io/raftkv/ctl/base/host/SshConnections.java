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
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The connections that several commands to the same host share (ssh_config(5), ControlMaster): their sockets, in a
 * directory that only this user can enter, gone with this object.
 */
final class SshConnections implements AutoCloseable {
    private static final Pattern NAME = Pattern.compile("raftkvctl-ssh-(\\d+)-.*");
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
    /** The address of a socket has 108 bytes, the last of them zero (unix(7)). */
    private static final int SOCKET_BYTES_MAX = 107;
    /** SHA-1 in hexadecimal: what ssh puts in place of {@code %C}. */
    private static final int HASH_BYTES = 40;
    /** A dot and 16 random characters, which ssh appends while it makes the socket. */
    private static final int TEMP_SUFFIX_BYTES = 17;
    /** In a path with other characters ssh would expand some, and take it apart at others. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[A-Za-z0-9_./-]*");

    private static final Path FALLBACK_DIRECTORY = Path.of("/tmp");

    private final String program;
    private final Path directory;
    private final Thread hook = new Thread(this::disconnect, "close ssh connections");

    private SshConnections(String program, Path directory) {
        this.program = program;
        this.directory = directory;
    }

    /**
     * @param program {@code ssh}, or what takes its place
     * @param environment read for {@code XDG_RUNTIME_DIR}, which is private already and not kept on a disk
     */
    static SshConnections open(String program, Map<String, String> environment) {
        // Not Files.createTempDirectory: its names are so long that no socket would fit into a login session's
        // directory.
        String name = "raftkvctl-ssh-" + ProcessHandle.current().pid() + "-"
                + Integer.toHexString(new SecureRandom().nextInt());
        Path base = Optional.ofNullable(environment.get("XDG_RUNTIME_DIR"))
                .filter(text -> PLAIN_PATH.matcher(text).matches())
                .map(Path::of)
                .filter(path -> socketBytes(path.resolve(name)) <= SOCKET_BYTES_MAX)
                .filter(Files::isWritable)
                .orElse(FALLBACK_DIRECTORY);
        removeStaleDirectories(base);
        try {
            Path directory = Files.createDirectory(
                    base.resolve(name),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            SshConnections connections = new SshConnections(program, directory);
            Runtime.getRuntime().addShutdownHook(connections.hook);
            return connections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How long the path of a socket in there gets, at its longest. */
    private static int socketBytes(Path directory) {
        return directory.toString().length() + "/".length() + HASH_BYTES + TEMP_SUFFIX_BYTES;
    }

    String program() {
        return program;
    }

    /** {@code %C} is a hash of user, host and port, so that the name's length does not depend on theirs. */
    String controlPath() {
        return directory.resolve("%C").toString();
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException termination) {
            return; // the hook does it
        }
        disconnect();
    }

    private void disconnect() {
        try (Stream<Path> sockets = Files.list(directory)) {
            for (Path socket : sockets.toList()) {
                // The socket names the connection; ssh wants a host all the same.
                List<String> exit = List.of(program, "-F", "none", "-S", socket.toString(), "-O", "exit", "--", "host");
                ChildProcess.run(exit, CommandInput.EMPTY, OutputStream.nullOutputStream(), EXIT_TIMEOUT);
            }
            remove(directory);
        } catch (IOException | RuntimeException e) {
            // A connection that stays ends by itself when nobody has used it for a while.
        }
    }

    /** What a process left that was killed; its connections have ended by themselves. */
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
            // another user's, or removed by another process at this moment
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
