package io.raftkv.backup;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.command.FormatVersions;
import io.raftkv.command.Lineage;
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
 * The contents of {@code MANIFEST.json}, the first file in an archive. See {@code agent/docs/formats/backup.md}.
 *
 * @param epoch the last entry's epoch
 * @param group the Raft group number, currently always 0
 * @param follows the position just before the archive's log: the snapshot's position, or the last entry of
 *     {@code parent}. Named {@code snapshot} in format 1
 * @param last the position of the archive's last entry; equal to {@code follows} if there is no log
 * @param lastStampMillis the leader's timestamp at the last entry
 * @param members the members at the time of the snapshot; empty if there is no snapshot
 * @param keyCount the key count after {@code last}; in format 1, the snapshot's key count
 * @param stateHash the hash of the same state, as 32 hexadecimal digits
 * @param parent the parent backup's name; absent for a full backup
 * @param files all other files, by path relative to the top-level directory
 * @param lineage the log's lineage at {@code last}; absent before version 1.3.0
 * @param followsStampMillis for an incremental backup, the last timestamp up to {@code follows} in the node's own log;
 *     absent if the node did not report it
 * @param currentAtMillis a time by the node's clock before which every acknowledged write is in the backup; absent for
 *     stale and offline backups, and before version 1.3.0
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
        String createdBy,
        Lineage lineage,
        Long followsStampMillis,
        Long currentAtMillis) {
    public static final int FORMAT_VERSION = 2;
    /**
     * From version 3, an archive has the version of the newest command in its WAL, and the fields of version 2. Older
     * binaries do not decode the WAL before a point-in-time restore replaces the data, but they reject such a version.
     */
    public static final int FORMAT_VERSION_NEWEST = FormatVersions.NESTING;

    public static final String FILE_NAME = "MANIFEST.json";

    /**
     * The {@link #createdBy} value that marks an offline backup of a cluster member. Unlike a new field, it is also
     * written by a 1.6.0 agent, and survives when raftkvctl 1.6.0 rewrites a catalog entry.
     */
    public static final String CREATED_OFFLINE = "raftkv-agent offline backup";

    public static final String UNCONFIRMED_TAIL =
            "the log's tail is unconfirmed, so it may have writes that were never acknowledged, and a follower may lag behind the leader";

    public static final int FORMAT_VERSION_FIRST = 1;
    /** Bounds the total size so that adding to it cannot overflow. */
    private static final long CONTENT_BYTES_MAX = 1L << 60;

    public BackupManifest {
        Check.argument(
                formatVersion >= FORMAT_VERSION_FIRST && formatVersion <= FORMAT_VERSION_NEWEST,
                "format version %s, supported versions are %s to %s",
                formatVersion,
                FORMAT_VERSION_FIRST,
                FORMAT_VERSION_NEWEST);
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

    /** Returns whether the archive contains a snapshot and can therefore be restored on its own. */
    public boolean hasSnapshot() {
        return parent == null;
    }

    /** Returns whether the key count and state hash describe the snapshot, whose own manifest also records them. */
    boolean describesSnapshot() {
        return formatVersion == FORMAT_VERSION_FIRST || last.equals(follows);
    }

    /** Returns the state after the last entry, or empty if the manifest describes only the earlier snapshot. */
    public Optional<ArchivedStateSummary> stateAtLast() {
        return formatVersion > FORMAT_VERSION_FIRST || last.equals(follows)
                ? Optional.of(new ArchivedStateSummary(last.index(), keyCount, stateHash))
                : Optional.empty();
    }

    /** Returns whether restoring to the target requires all of this archive and no other archive. */
    public boolean coversExactly(RestoreTarget target) {
        boolean end = target instanceof RestoreTarget.AtIndex at
                ? at.wanted() == last.index()
                : target instanceof RestoreTarget.Latest;
        return end && hasSnapshot();
    }

    /** Returns the total size of all files except this manifest. */
    @JsonIgnore
    public long sizeBytes() {
        return files.stream().mapToLong(BackupFileEntry::sizeBytes).sum();
    }
}
