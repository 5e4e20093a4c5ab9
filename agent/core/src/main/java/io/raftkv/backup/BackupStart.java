package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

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
            Check.argument(isValidName(parent), "'%s' is not the name of a backup", parent);
            Objects.requireNonNull(clusterId, "cluster ID");
            Objects.requireNonNull(last, "last entry");
        }

        /** What follows the beginning of all logs: it needs no other backup, only a log that still has its first entry. */
        public static Continuation fromLogStart(UUID clusterId, long stampMillis) {
            return new Continuation("nothing", clusterId, 0, LogPosition.START, stampMillis);
        }

        /** Whether a backup can be called so: letters, digits, dots and dashes, at most a hundred. */
        public static boolean isValidName(String name) {
            return name != null && NAME.matcher(name).matches();
        }
    }
}
