package io.raftkv.datadir;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The mount points listed in {@code /proc/self/mountinfo} (proc(5)). Comparing device numbers is not enough, because a
 * bind mount has the same device but cannot be renamed either.
 */
public record MountPoints(Set<Path> paths) {
    public static final String FILE = "/proc/self/mountinfo";

    private static final int MOUNT_POINT = 4;
    private static final int OCTAL = 8;
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    public static MountPoints parse(String mountinfo) {
        return new MountPoints(mountinfo
                .lines()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length > MOUNT_POINT)
                .map(fields -> Path.of(unescape(fields[MOUNT_POINT])))
                .collect(Collectors.toUnmodifiableSet()));
    }

    /** Decodes the three-digit octal escapes for spaces, newlines and backslashes. */
    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(escape.group(1), OCTAL))));
    }

    /** @param directory a path without symbolic links */
    public boolean contains(Path directory) {
        return paths.contains(directory);
    }
}
