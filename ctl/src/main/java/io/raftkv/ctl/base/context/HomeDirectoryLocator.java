package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** Finds the user's home directory. In a container, a UID may have neither {@code HOME} nor an entry in /etc/passwd. */
public final class HomeDirectoryLocator {
    private HomeDirectoryLocator() {}

    public static Path of(Map<String, String> environment) {
        return of(environment, Path.of(System.getProperty("user.home")));
    }

    /** @param accountHome the JVM's {@code user.home}, which is "?" for a UID without an account */
    static Path of(Map<String, String> environment, Path accountHome) {
        String home = environment.getOrDefault("HOME", "");
        if (!home.isBlank()) {
            return Path.of(home);
        }
        // Earlier versions created "?", and it may hold contexts and journals.
        if (accountHome.isAbsolute() || Files.isDirectory(accountHome)) {
            return accountHome;
        }
        String temporary = environment.getOrDefault("TMPDIR", "");
        return privateDirectoryIn(Path.of(temporary.isBlank() ? "/tmp" : temporary));
    }

    private static Path privateDirectoryIn(Path parent) {
        try {
            Object uid = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
            Path directory = parent.resolve("raftkvctl-" + uid);
            if (!Files.isWritable(parent) && !Files.exists(directory)) {
                return directory; // Commands that store nothing work on a read-only file system.
            }
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (!uid.equals(Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS))) {
                throw new IOException(directory + " belongs to another user");
            }
            return directory;
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "this user has no home directory, and a temporary one is not available: " + e.getMessage(),
                    "set HOME to a directory that you can write to",
                    e);
        }
    }
}
