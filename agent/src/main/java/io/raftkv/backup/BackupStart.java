package io.raftkv.backup;

import io.raftkv.backup.BackupManifest.ArchivedState;
import io.raftkv.check.Check;
import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.FileDigest;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotVerification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a backup starts with; the log after it follows. */
public sealed interface BackupStart {

    /** A snapshot with all its files: a full backup. */
    record Snapshot(Path directory) implements BackupStart {}

    /**
     * The end of another backup: an incremental backup, which contains only the log after that.
     *
     * @param parent name of the backup that is continued
     * @param clusterId of that backup, like the others
     * @param epoch of its last entry, and so of every entry of this backup
     * @param last its last entry
     * @param stampMillis leader's time at the end of this backup, if nothing in its log says so
     */
    record Continuation(String parent, UUID clusterId, long epoch, LogPosition last, long stampMillis)
            implements BackupStart {
        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

        public Continuation {
            Check.argument(isName(parent), "'%s' is not the name of a backup", parent);
            Objects.requireNonNull(clusterId, "cluster ID");
            Objects.requireNonNull(last, "last entry");
        }

        /** What follows the beginning of all logs: it needs no other backup, only a log that still has its first entry. */
        public static Continuation ofNothing(UUID clusterId, long stampMillis) {
            return new Continuation("nothing", clusterId, 0, LogPosition.START, stampMillis);
        }

        /** Whether a backup can be called so: letters, digits, dots and dashes, at most a hundred. */
        public static boolean isName(String name) {
            return name != null && NAME.matcher(name).matches();
        }
    }

    /**
     * What a {@link BackupStart} adds to the manifest.
     *
     * @param state there, when it is known
     * @param files of the snapshot
     */
    record Base(
            UUID clusterId,
            long epoch,
            LogPosition position,
            long stampMillis,
            List<SnapshotManifest.Member> members,
            Optional<ArchivedState> state,
            Optional<String> parent,
            List<BackupManifest.FileEntry> files) {

        static Base of(Disk disk, BackupStart start) throws IOException {
            if (start instanceof BackupStart.Snapshot snapshot) {
                return of(disk, snapshot.directory());
            }
            BackupStart.Continuation other = (BackupStart.Continuation) start;
            return new Base(
                    other.clusterId(),
                    other.epoch(),
                    other.last(),
                    other.stampMillis(),
                    List.of(),
                    Optional.empty(),
                    Optional.of(other.parent()),
                    List.of());
        }

        private static Base of(Disk disk, Path directory) throws IOException {
            SnapshotManifest snapshot = SnapshotVerification.QUICK.verify(disk, directory);
            return new Base(
                    snapshot.clusterId(),
                    snapshot.epoch(),
                    snapshot.position(),
                    snapshot.stampMillis(),
                    snapshot.members(),
                    Optional.of(ArchivedState.of(snapshot)),
                    Optional.empty(),
                    files(disk, directory, snapshot));
        }

        /**
         * Small, informative files first. The digests of data files come from the snapshot and are checked while
         * copying.
         */
        private static List<BackupManifest.FileEntry> files(Disk disk, Path directory, SnapshotManifest snapshot)
                throws IOException {
            String prefix = "snapshots/snapshot-" + snapshot.index() + "/";
            Path manifest = directory.resolve(SnapshotManifest.FILE_NAME);
            List<BackupManifest.FileEntry> files = new ArrayList<>();
            files.add(new BackupManifest.FileEntry(
                    prefix + SnapshotManifest.FILE_NAME, Files.size(manifest), FileDigest.sha256(disk, manifest)));
            Stream.concat(
                            snapshot.files().stream().filter(file -> !BackupWriter.isTable(file.name())),
                            snapshot.files().stream().filter(file -> BackupWriter.isTable(file.name())))
                    .map(file -> new BackupManifest.FileEntry(prefix + file.name(), file.sizeBytes(), file.sha256()))
                    .forEach(files::add);
            return files;
        }
    }
}
