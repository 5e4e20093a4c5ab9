package io.raftkv.ctl.service.credentials;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Identifies the dedicated tokens of backup schedules and locates their files. */
public final class ScheduleTokenFiles {
    /** The directory with one file for each token, named after the token. */
    public static final Path DIRECTORY = Path.of("/etc/raftkvctl/schedules");

    private static final Pattern NAME = Pattern.compile("backup-.+@.+-[0-9a-f]{6}");

    private ScheduleTokenFiles() {}

    public static boolean isScheduleToken(StoredToken token) {
        return NAME.matcher(token.name()).matches() && token.grants().equals(List.of(Grant.of(Role.BACKUP)));
    }

    /** Returns the token's file, if its schedule is on this machine and this user can replace the file. */
    public static Optional<Path> replaceableFile(Path directory, StoredToken token) throws IOException {
        Path file = directory.resolve(token.name());
        if (!isScheduleToken(token) || !Files.isReadable(file) || !Files.isWritable(directory)) {
            return Optional.empty();
        }
        String hash = TokenSecretFormat.hash(TextFileReader.read(file).strip());
        return token.secrets().stream().anyMatch(secret -> secret.sha256().equals(hash))
                ? Optional.of(file)
                : Optional.empty();
    }
}
