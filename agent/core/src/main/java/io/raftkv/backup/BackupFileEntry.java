package io.raftkv.backup;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.util.Check;
import java.util.regex.Pattern;

/**
 * A file listed in a backup manifest.
 *
 * @param path a WAL segment or a snapshot file; no other files are allowed
 * @param sha256 64 hexadecimal digits
 */
public record BackupFileEntry(String path, long sizeBytes, String sha256) {
    private static final Pattern SEGMENT = Pattern.compile("\\d{10}-\\d{19}\\.wal");
    private static final Pattern SNAPSHOT_FILE =
            Pattern.compile("snapshots/snapshot-\\d{1,19}/[A-Za-z0-9_-][A-Za-z0-9._-]{0,200}");

    public BackupFileEntry {
        Check.argument(
                path != null && (isSegment(path) || SNAPSHOT_FILE.matcher(path).matches()),
                "not a file of a backup: %s",
                path);
        Check.argument(sizeBytes >= 0, "negative size of %s", path);
        Check.argument(sha256 != null && sha256.matches("[0-9a-f]{64}"), "not a SHA-256: %s", sha256);
    }

    static boolean isSegment(String path) {
        return SEGMENT.matcher(path).matches();
    }

    @JsonIgnore
    public boolean isSegment() {
        return isSegment(path);
    }

    /** Returns whether this is a RocksDB table file, which is already compressed. */
    boolean isTable() {
        return path.endsWith(".sst");
    }
}
