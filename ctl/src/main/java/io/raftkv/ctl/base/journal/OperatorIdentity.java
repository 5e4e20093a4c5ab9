package io.raftkv.ctl.base.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Identifies the user who runs a command, and the machine that it runs on.
 *
 * @param user the process's user
 * @param sudoUser the user who invoked sudo, or {@code null}
 * @param host this machine's name
 * @param from the address that the user is logged in from, or {@code null} if local or unknown
 */
public record OperatorIdentity(String user, String sudoUser, String host, String from) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** Matches the names that the JVM and Podman give to a UID without an account, as in the container image. */
    private static final Pattern NO_ACCOUNT = Pattern.compile("\\?|\\d+");

    public static OperatorIdentity of(Map<String, String> environment) {
        String connection = environment.getOrDefault("SSH_CONNECTION", "");
        String account = System.getProperty("user.name");
        return new OperatorIdentity(
                NO_ACCOUNT.matcher(account).matches() ? environment.getOrDefault("USER", account) : account,
                environment.get("SUDO_USER"),
                hostName(),
                connection.isBlank() ? null : connection.split(" ")[0]);
    }

    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** Returns a description such as {@code root (sudo by eva) on node1 from 192.0.2.7}. */
    public String describe() {
        return user + (sudoUser == null ? "" : " (sudo by " + sudoUser + ")") + " on " + host
                + (from == null ? "" : " from " + from);
    }

    /** Returns the person's account as {@code user@host}. */
    public String account() {
        return Objects.requireNonNullElse(sudoUser, user) + "@" + host;
    }
}
