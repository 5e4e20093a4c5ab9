package io.raftkv.it.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A corruption of one file in a stopped agent's data directory. The seed determines the file, kind and offset. */
final class DiskDamage {
    /** An upper bound on the size of two test writes. Damage farther from the end is followed by an intact write. */
    private static final int TWO_WRITES_BYTES = 4096;

    private final Path file;
    private final int size;
    private final int written;
    private final int offset;
    private final Kind kind;
    private final boolean lastSegment;

    enum Kind {
        BIT_FLIPPED,
        SECTOR_ZEROED,
        PAGE_ZEROED,
        FILE_ZEROED,
        TRUNCATED,
        DELETED
    }

    private DiskDamage(Path file, int size, int written, int offset, Kind kind, boolean lastSegment) {
        this.file = file;
        this.size = size;
        this.written = written;
        this.offset = offset;
        this.kind = kind;
        this.lastSegment = lastSegment;
    }

    /** Scrambles the seed, because {@link Random} returns similar first values for consecutive seeds. */
    static Random random(long seed) {
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    /**
     * Chooses a WAL segment half of the time, the identity or the vote a quarter of the time, and otherwise a snapshot
     * file or another file.
     */
    static DiskDamage of(Path data, Random random) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.filter(Files::isRegularFile)
                    .filter(DiskDamage::isReadAtStartup)
                    .sorted()
                    .toList();
        }
        List<Path> log =
                files.stream().filter(file -> file.toString().endsWith(".wal")).toList();
        List<Path> raft = List.of(data.resolve("raft/identity"), data.resolve("raft/term-and-vote"));
        List<Path> others = files.stream()
                .filter(file -> !log.contains(file) && !raft.contains(file))
                .toList();
        int roll = random.nextInt(8);
        List<Path> candidates = roll < 4 ? log : roll < 6 ? raft : others;
        Path file = candidates.get(random.nextInt(candidates.size()));
        int size = (int) Files.size(file);
        Kind kind = random.nextInt(2) == 0 ? Kind.BIT_FLIPPED : Kind.values()[random.nextInt(Kind.values().length)];
        boolean last = !log.isEmpty() && file.equals(log.get(log.size() - 1));
        int written = writtenBytes(file);
        return new DiskDamage(file, size, written, random.nextInt(written), kind, last);
    }

    /** Excludes the files that startup rebuilds or ignores. */
    private static boolean isReadAtStartup(Path file) {
        String path = file.toString();
        return !path.contains("/state/")
                && !path.contains("/raft/snapshot/")
                && !path.contains("/set-aside/")
                && !path.endsWith("LOCK")
                && !path.endsWith(".spare");
    }

    /** Returns the file's length without trailing zeros, because corrupting a segment's padding would test little. */
    private static int writtenBytes(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int end = content.length;
        while (end > 1 && content[end - 1] == 0) {
            end--;
        }
        return Math.max(1, end);
    }

    /** Applies the damage. A corrupted file keeps its modification time, as with bit rot. */
    void apply() throws IOException {
        if (kind == Kind.DELETED) {
            Files.delete(file);
            return;
        }
        FileTime time = Files.getLastModifiedTime(file);
        byte[] content = Files.readAllBytes(file);
        switch (kind) {
            case BIT_FLIPPED -> content[offset] ^= (byte) (1 << offset % 8);
            case SECTOR_ZEROED -> Arrays.fill(content, offset, Math.min(size, offset + 512), (byte) 0);
            case PAGE_ZEROED -> Arrays.fill(content, offset, Math.min(size, offset + 4096), (byte) 0);
            case FILE_ZEROED -> Arrays.fill(content, (byte) 0);
            case TRUNCATED -> content = Arrays.copyOf(content, offset);
            case DELETED -> throw new IllegalStateException();
        }
        Files.write(file, content);
        Files.setLastModifiedTime(file, time);
    }

    /** Returns whether the damage can pass for a torn tail, which requires that no intact write follows it. */
    boolean mayLoseTail() {
        return lastSegment
                && switch (kind) {
                    case TRUNCATED -> true;
                    case BIT_FLIPPED -> offset + TWO_WRITES_BYTES > written;
                    case SECTOR_ZEROED -> offset + 512 + TWO_WRITES_BYTES > written;
                    case PAGE_ZEROED -> offset + 4096 + TWO_WRITES_BYTES > written;
                    case FILE_ZEROED, DELETED -> false;
                };
    }

    @Override
    public String toString() {
        return kind + " " + file + " at " + offset + " of " + size;
    }
}
