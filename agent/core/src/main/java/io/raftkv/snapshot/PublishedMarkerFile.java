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
 * The file {@code published} in the data directory: which {@code snapshots/} this node knew when it last published one.
 *
 * <p>An operator may restore by copying a backup over {@code snapshots/}, where the node's own, higher snapshots may
 * still be. Two signs show that a snapshot was copied in, and one is enough. Either it is newer than this file ({@code
 * cp} and {@code scp} set the time of the copy). Or this file does not list it with that manifest ({@code tar} and
 * {@code cp -a} keep old times). We use the time of the last modification, not of the last change, because {@code chown
 * -R} after a restore changes the latter on everything.
 *
 * <p>The last line is a checksum of the others. Without it, a lost line would make the node's own older snapshot look
 * like one that an operator copied in, and that would win over all others.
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

    /** Lists {@code known} and sets the time of the mark to now. */
    void write(Collection<PublishedSnapshot> known) throws IOException {
        String lines = known.stream().map(PublishedMarkerFile::line).sorted().collect(Collectors.joining());
        file.write((lines + "crc32c " + Checksum.of(lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The file as it is now; a node that never published knows no snapshots. */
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

    static String line(PublishedSnapshot snapshot) {
        return snapshot.directory().getFileName() + " " + snapshot.manifestSha256() + "\n";
    }
}
