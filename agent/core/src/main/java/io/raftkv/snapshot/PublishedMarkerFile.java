package io.raftkv.snapshot;

import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import io.raftkv.util.Checksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maintains the {@code published} file in the data directory, which lists the snapshots that this node knew when it
 * last published.
 *
 * <p>An operator may restore by copying a backup into {@code snapshots/}, next to the node's own, higher snapshots. A
 * snapshot counts as imported if it is newer than this file ({@code cp} and {@code scp} set the current time), or if
 * this file does not list it with the same manifest ({@code tar} and {@code cp -a} preserve times). The check uses
 * mtime, because {@code chown -R} after a restore updates every ctime.
 *
 * <p>The last line is a checksum. Without it, a lost line would make one of the node's older snapshots look imported,
 * and that snapshot would take precedence over all others.
 */
final class PublishedMarkerFile {
    private static final String FILE_NAME = "published";
    private static final Pattern CONTENT = Pattern.compile("((?:.*\n)*)crc32c ([0-9a-f]{8})\n");

    private final Disk disk;
    private final AtomicFile file;

    PublishedMarkerFile(Disk disk, Path dataDirectory) {
        this.disk = disk;
        this.file = new AtomicFile(disk, dataDirectory.resolve(FILE_NAME));
    }

    /** Writes the list of known snapshots, which also updates the file's modification time. */
    void write(Collection<PublishedSnapshot> known) throws IOException {
        String lines = known.stream().map(PublishedMarker::line).sorted().collect(Collectors.joining());
        file.write((lines + "crc32c " + Checksum.of(lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the file. The list is empty if the node has never published a snapshot. */
    PublishedMarker read() throws IOException {
        Optional<byte[]> content = file.read();
        if (content.isEmpty()) {
            return new PublishedMarker(disk, FileTime.fromMillis(0), Set.of(), Optional.empty());
        }
        FileTime time = disk.lastModified(file.path());
        Matcher matcher = CONTENT.matcher(new String(content.get(), StandardCharsets.UTF_8));
        return matcher.matches() && Checksum.of(matcher.group(1)).equals(matcher.group(2))
                ? new PublishedMarker(disk, time, Set.of(matcher.group(1).split("\n")), Optional.empty())
                : new PublishedMarker(
                        disk, time, Set.of(), Optional.of(file.path() + " is corrupt: its checksum does not match"));
    }
}
