package io.raftkv.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * One corruption of a data directory.
 *
 * @param description the text for failure messages
 * @param names the strings of which a startup refusal must contain at least one
 * @param prefix the last index that remains if the damage looks like a torn tail, or empty if no entry may be lost
 */
record Damage(String description, String[] names, OptionalLong prefix, Damage.Corruption corruption) {
    /** Applies the damage to a copy of the data directory. */
    @FunctionalInterface
    interface Corruption {
        void apply(Path data) throws Exception;
    }

    static Damage of(String description, Corruption corruption, String... names) {
        return new Damage(description, names, OptionalLong.empty(), corruption);
    }

    /** Transforms a file's content. */
    interface ContentChange {
        byte[] apply(byte[] content);
    }

    /** Rewrites a file but keeps its modification time, as bit rot does. */
    static void corrupt(Path file, ContentChange change) throws IOException {
        FileTime time = Files.getLastModifiedTime(file);
        // Overwrite the same inode, so that hard links are corrupted too.
        Files.write(file, change.apply(Files.readAllBytes(file)));
        Files.setLastModifiedTime(file, time);
    }

    /** Creates damage that affects the bytes from {@code from} up to {@code to} in one file. */
    static Damage inFile(
            StoppedNode node,
            Path relative,
            long from,
            long to,
            boolean truncated,
            String description,
            ContentChange change) {
        return new Damage(
                relative + " bytes " + from + " to " + to + " " + description,
                names(relative),
                prefix(node, relative, from, to, truncated),
                data -> corrupt(data.resolve(relative), change));
    }

    static Damage flip(StoppedNode node, Path relative, int at, int mask) {
        return inFile(node, relative, at, at + 1, false, "xor " + mask, content -> {
            content[at] ^= (byte) mask;
            return content;
        });
    }

    /**
     * Zeroes a range. The range is first trimmed of leading and trailing zeros, because those bytes would not change.
     */
    static Damage zeros(StoppedNode node, Path relative, int first, int end) throws IOException {
        byte[] original = Files.readAllBytes(node.data.resolve(relative));
        int from = first;
        while (from < end - 1 && original[from] == 0) {
            from++;
        }
        int to = end;
        while (to > from + 1 && original[to - 1] == 0) {
            to--;
        }
        return zeroed(node, relative, from, to);
    }

    private static Damage zeroed(StoppedNode node, Path relative, int from, int to) {
        return inFile(node, relative, from, to, false, "zeroed", content -> {
            Arrays.fill(content, from, to, (byte) 0);
            return content;
        });
    }

    static Damage truncate(StoppedNode node, Path relative, int length) {
        return inFile(
                node, relative, length, Long.MAX_VALUE, true, "truncated", content -> Arrays.copyOf(content, length));
    }

    /** Returns the name that an error must mention: the directory for a snapshot file, and otherwise the file name. */
    static String[] names(Path relative) {
        return relative.startsWith("snapshots")
                ? new String[] {relative.getName(1).toString()}
                : new String[] {relative.getFileName().toString()};
    }

    /**
     * Returns the last index before the damage if it can pass for a torn tail, that is, if no synced entry follows it.
     */
    private static OptionalLong prefix(StoppedNode node, Path relative, long from, long to, boolean truncated) {
        if (!relative.equals(node.lastSegment()) || from < StoppedNode.SEGMENT_HEADER_BYTES) {
            return OptionalLong.empty();
        }
        var touched = node.records.stream()
                .filter(record -> record.file().equals(relative) && record.end() > from && record.offset() < to)
                .mapToLong(StoppedNode.Record::index)
                .min();
        boolean hasLaterEntry = !truncated
                && node.records.stream().anyMatch(record -> record.file().equals(relative) && record.offset() >= to);
        return touched.isEmpty() || hasLaterEntry ? OptionalLong.empty() : OptionalLong.of(touched.getAsLong() - 1);
    }

    @Override
    public String toString() {
        return description;
    }
}
