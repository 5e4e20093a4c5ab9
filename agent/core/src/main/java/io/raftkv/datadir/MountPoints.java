package io.raftkv.datadir;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Where file systems are mounted, from {@code /proc/self/mountinfo} (proc(5)). The device of a directory does not tell:
 * one that is bound to another place has the same device, and cannot be renamed either.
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

    /** Blanks, line ends and backslashes stand there as three octal digits. */
    private static String unescape(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(escape.group(1), OCTAL))));
    }

    /** @param directory without links on the way */
    public boolean contains(Path directory) {
        return paths.contains(directory);
    }
}
