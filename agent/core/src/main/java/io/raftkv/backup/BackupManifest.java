package io.raftkv.backup;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.util.Check;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * {@code MANIFEST.json} of an archive, its first file; see {@code agent/docs/formats/backup.md}.
 *
 * @param epoch of the last entry
 * @param group number of the Raft group, 0 today
 * @param follows position that the log in the archive follows: of its snapshot, or of the last entry of {@code parent}.
 *     Format 1 called it {@code snapshot}
 * @param last position of the last entry in the archive; {@code follows} when it carries no log
 * @param lastStampMillis leader's time at the last entry
 * @param members when the snapshot was made; none without a snapshot
 * @param keyCount of the state after {@code last}; in format 1 of the snapshot
 * @param stateHash of the same state, 32 hexadecimal digits
 * @param parent name of the backup that this one continues, absent for a full backup
 * @param files every other file, by its path below the top directory
 */
public record BackupManifest(
        int formatVersion,
        UUID clusterId,
        long epoch,
        int group,
        @JsonAlias("snapshot") LogPosition follows,
        LogPosition last,
        long lastStampMillis,
        List<SnapshotMember> members,
        long keyCount,
        String stateHash,
        String parent,
        List<BackupFileEntry> files,
        long createdMillis,
        String createdBy) {
    public static final int FORMAT_VERSION = 2;
    public static final String FILE_NAME = "MANIFEST.json";

    public static final int FORMAT_VERSION_FIRST = 1;
    /** A limit, so that nobody who adds to it reaches the largest number. */
    private static final long CONTENT_BYTES_MAX = 1L << 60;

    public BackupManifest {
        Check.argument(
                formatVersion >= FORMAT_VERSION_FIRST && formatVersion <= FORMAT_VERSION,
                "format version %s, supported versions are %s to %s",
                formatVersion,
                FORMAT_VERSION_FIRST,
                FORMAT_VERSION);
        Check.argument(group == 0, "group %s, this version supports only group 0", group);
        Objects.requireNonNull(clusterId, "cluster ID");
        Check.argument(epoch >= 0, "negative epoch: %s", epoch);
        Check.argument(
                last.index() >= follows.index() && last.term() >= follows.term(),
                "the log ends at %s, before %s, which it follows",
                last,
                follows);
        Check.argument(keyCount >= 0, "negative key count: %s", keyCount);
        Check.argument(stateHash != null && stateHash.matches("[0-9a-f]{32}"), "not a state hash: %s", stateHash);
        Check.argument(
                parent == null || formatVersion > FORMAT_VERSION_FIRST && BackupStart.Continuation.isValidName(parent),
                "'%s' cannot be continued by a backup of format %s",
                parent,
                formatVersion);
        members = List.copyOf(members);
        files = List.copyOf(files);
        Set<String> paths = new HashSet<>();
        long contentBytes = 0;
        for (BackupFileEntry file : files) {
            contentBytes += file.sizeBytes();
            Check.argument(contentBytes >= 0 && contentBytes <= CONTENT_BYTES_MAX, "files of more than 2^60 bytes");
            Check.argument(paths.add(file.path()), "file listed twice: %s", file.path());
            Check.argument(parent == null || file.isSegment(), "%s in a backup without a snapshot", file.path());
        }
    }

    /** Whether the archive has a snapshot, so that a restore needs no other archive. */
    public boolean hasSnapshot() {
        return parent == null;
    }

    /** Whether key count and hash are those of the snapshot, which has them in a manifest of its own. */
    boolean describesSnapshot() {
        return formatVersion == FORMAT_VERSION_FIRST || last.equals(follows);
    }

    /** The state after the last entry; empty where the manifest only knows that of the snapshot before. */
    public Optional<ArchivedState> stateAtLast() {
        return formatVersion > FORMAT_VERSION_FIRST || last.equals(follows)
                ? Optional.of(new ArchivedState(last.index(), keyCount, stateHash))
                : Optional.empty();
    }

    /** Whether a restore to this target needs all of this archive, and no other one. */
    public boolean coversExactly(RestoreTarget target) {
        boolean end = target instanceof RestoreTarget.AtIndex at
                ? at.wanted() == last.index()
                : target instanceof RestoreTarget.Latest;
        return end && hasSnapshot();
    }

    /** Bytes of all files but this manifest. */
    @JsonIgnore
    public long sizeBytes() {
        return files.stream().mapToLong(BackupFileEntry::sizeBytes).sum();
    }
}
