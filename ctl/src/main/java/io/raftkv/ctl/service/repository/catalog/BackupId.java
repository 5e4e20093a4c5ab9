package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.util.Check;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup's ID, such as {@code b-20261122T020001Z}, with a numeric suffix if several backups started in the same
 * second. Parsing is strict: files with other names do not belong to the repository and are left untouched.
 */
public record BackupId(String value) implements Comparable<BackupId> {
    public static final String PREFIX = "b-";

    private static final Pattern VALUE = Pattern.compile("b-\\d{8}T\\d{6}Z(-[2-9]|-[1-9]\\d)?");
    private static final Pattern ARCHIVE = Pattern.compile("(" + VALUE.pattern() + ")\\.tar\\.gz(\\.enc)?");
    private static final Pattern ID_PREFIX = Pattern.compile("b-\\d{1,8}(T(\\d{1,6}(Z(-\\d?)?)?)?)?");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("'b-'yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final int TIME_LENGTH = "b-20261122T020001Z".length();
    /** The maximum number of backups that can start in one second. */
    public static final int NUMBER_MAX = 99;

    public BackupId {
        Check.argument(VALUE.matcher(value).matches(), "'%s' is not a backup ID", value);
    }

    /** Returns the start time in whole seconds, by the clock of the machine that created the backup. */
    public Instant startedAt() {
        return Instant.from(TIME.parse(value.substring(0, TIME_LENGTH)));
    }

    /**
     * Creates an ID.
     *
     * @param number the sequence number within the second, starting at 1
     */
    public static BackupId of(Instant startedAt, int number) {
        return new BackupId(TIME.format(startedAt) + (number == 1 ? "" : "-" + number));
    }

    public static boolean isId(String text) {
        return VALUE.matcher(text).matches();
    }

    /**
     * Returns whether the text refers to a backup in a repository by ID, ID prefix or archive name. Except for a full
     * ID, an existing file of that name takes precedence.
     */
    public static boolean isReference(String text) {
        boolean partialMatch =
                ID_PREFIX.matcher(text).matches() || ofArchive(text).isPresent();
        return isId(text) || partialMatch && !Files.exists(Path.of(text));
    }

    /** Parses the ID from an archive's file name. Returns empty if the repository did not generate the name. */
    public static Optional<BackupId> ofArchive(String fileName) {
        Matcher matcher = ARCHIVE.matcher(fileName);
        return matcher.matches() ? Optional.of(new BackupId(matcher.group(1))) : Optional.empty();
    }

    public static boolean isEncrypted(String archive) {
        return archive.endsWith(".enc");
    }

    public String archive(boolean encrypted) {
        return value + ".tar.gz" + (encrypted ? ".enc" : "");
    }

    @Override
    public int compareTo(BackupId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
