package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/** The starting point of a backup. The backup contains the log after this point. */
public sealed interface BackupStart {

    /** Starts a full backup from a snapshot, including all its files. */
    record Snapshot(Path directory) implements BackupStart {}

    /**
     * Starts an incremental backup from the end of its parent, so that it contains only the subsequent log.
     *
     * @param parent the parent backup's name
     * @param clusterId the parent's cluster ID
     * @param epoch the epoch of the parent's last entry, and therefore of every entry in this backup
     * @param last the parent's last entry
     * @param stampMillis the leader's timestamp at the end of this backup, used if its log has none
     */
    record Continuation(String parent, UUID clusterId, long epoch, LogPosition last, long stampMillis)
            implements BackupStart {
        private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

        public Continuation {
            Check.argument(isValidName(parent), "'%s' is not the name of a backup", parent);
            Objects.requireNonNull(clusterId, "cluster ID");
            Objects.requireNonNull(last, "last entry");
        }

        /**
         * Returns a starting point at the beginning of the log. It needs no parent, but the log must still contain its
         * first entry.
         */
        public static Continuation fromLogStart(UUID clusterId, long stampMillis) {
            return new Continuation("nothing", clusterId, 0, LogPosition.START, stampMillis);
        }

        /** Returns whether the name is a valid backup name: up to 100 letters, digits, dots, underscores and dashes. */
        public static boolean isValidName(String name) {
            return name != null && NAME.matcher(name).matches();
        }
    }
}
