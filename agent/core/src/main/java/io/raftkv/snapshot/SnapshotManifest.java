package io.raftkv.snapshot;

import io.raftkv.command.FormatVersions;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.util.Check;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A snapshot's {@code MANIFEST.json}. See {@code agent/docs/formats/snapshot.md}.
 *
 * @param formatVersion the format version of the snapshot and manifest
 * @param epoch the epoch of the log that the applied index belongs to
 * @param index the applied index, read from the checkpoint
 * @param members the cluster's members at the snapshot, which a node probes before it bootstraps
 * @param stateHash 32 hexadecimal digits
 * @param files all other files in the snapshot
 * @param createdBy the node and version that created the snapshot, for display
 */
public record SnapshotManifest(
        int formatVersion,
        UUID clusterId,
        long epoch,
        long index,
        long term,
        long revision,
        long stampMillis,
        long keyCount,
        long dataBytes,
        String stateHash,
        List<SnapshotMember> members,
        List<SnapshotFileEntry> files,
        long createdMillis,
        String createdBy) {
    /** The version for a state that has never contained an expiring key or a session. */
    public static final int FORMAT_VERSION_FIRST = 1;
    /** The newest version. All versions have the same fields, but lock out releases that would misread the state. */
    public static final int FORMAT_VERSION = FormatVersions.NESTING;

    public static final String FILE_NAME = "MANIFEST.json";

    public SnapshotManifest {
        Check.argument(
                formatVersion >= FORMAT_VERSION_FIRST && formatVersion <= FORMAT_VERSION,
                "format version %s, supported versions are %s to %s",
                formatVersion,
                FORMAT_VERSION_FIRST,
                FORMAT_VERSION);
        Objects.requireNonNull(clusterId, "cluster ID");
        Check.argument(epoch >= 0 && index >= 0 && term >= 0, "negative position: %s/%s/%s", epoch, term, index);
        Check.argument(revision >= 0 && keyCount >= 0 && dataBytes >= 0, "negative count");
        Check.argument(stateHash != null && stateHash.matches("[0-9a-f]{32}"), "not a state hash: %s", stateHash);
        members = List.copyOf(members);
        files = List.copyOf(files);
        Set<String> names = new HashSet<>();
        for (SnapshotFileEntry file : files) {
            Check.argument(names.add(file.name()), "file listed twice: %s", file.name());
        }
    }

    public LogPosition position() {
        return new LogPosition(term, index);
    }

    /** Returns a manifest for the same data with another cluster ID, epoch and members. */
    public SnapshotManifest withCluster(UUID newClusterId, long newEpoch, List<SnapshotMember> newMembers) {
        return new SnapshotManifest(
                formatVersion,
                newClusterId,
                newEpoch,
                index,
                term,
                revision,
                stampMillis,
                keyCount,
                dataBytes,
                stateHash,
                newMembers,
                files,
                createdMillis,
                createdBy);
    }

    /** Returns the total size of all files except the manifest. */
    public long sizeBytes() {
        return files.stream().mapToLong(SnapshotFileEntry::sizeBytes).sum();
    }

    /** Returns the first difference between this manifest and the state's header, if any. */
    public Optional<String> findMismatch(StateHeader header) {
        if (!header.applied().equals(position())) {
            return Optional.of("the manifest says " + position() + ", but the state is at " + header.applied());
        }
        if (header.revision() != revision || header.keyCount() != keyCount || header.dataBytes() != dataBytes) {
            return Optional.of("revision, key count or data size differ between manifest and state");
        }
        if (!header.hash().toHex().equals(stateHash)) {
            return Optional.of("the manifest says state hash " + stateHash + ", but the state has "
                    + header.hash().toHex());
        }
        return Optional.empty();
    }
}
