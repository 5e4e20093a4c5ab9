package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;

/**
 * Moves a data directory's contents in and out atomically. After an interruption, {@link #recover} leaves the directory
 * in the state either before or after the move.
 */
interface DataMoveStrategy {
    static DataMoveStrategy of(LocalFiles files, MovableDataDirectory now) {
        return now.location().isMounted() ? new MountSlot(files, now) : new DirectorySlot(files, now);
    }

    /** Creates the parent of the operation's working directories. */
    void createWorkDirectory() throws IOException;

    /** Recovers from an interrupted move. */
    void recover() throws IOException;

    /** @param to must not exist; nothing is overwritten */
    void moveOut(Path to) throws IOException;

    /** @param from no longer exists afterward */
    void moveIn(Path from) throws IOException;

    /** A data directory that can be moved with an atomic rename. */
    record DirectorySlot(LocalFiles files, MovableDataDirectory now) implements DataMoveStrategy {
        private Path data() {
            return now.location().data();
        }

        @Override
        public void createWorkDirectory() throws IOException {
            files.createDirectories(data().getParent());
        }

        @Override
        public void recover() {}

        @Override
        public void moveOut(Path to) throws IOException {
            files.rename(data(), to);
        }

        @Override
        public void moveIn(Path from) throws IOException {
            if (files.exists(data()) && !now.isOccupied()) {
                files.removeEmpty(data());
            }
            files.rename(from, data());
        }
    }

    /**
     * A data directory that is a mount point and cannot be renamed. Its entries move individually through
     * {@code set-aside/moving/}. Anything in that directory belongs in the data directory, regardless of the move's
     * direction, and no agent starts while it exists ({@code agent/docs/data-directory.md}). A single rename of that
     * directory commits the move.
     */
    record MountSlot(LocalFiles files, MovableDataDirectory now) implements DataMoveStrategy {
        private Path data() {
            return now.location().data();
        }

        private Path moving() {
            return now.location().moving();
        }

        /** Creates the directory for the data directory's owner, because the agent also sets data aside there. */
        @Override
        public void createWorkDirectory() throws IOException {
            requireMounted();
            Path setAsideRoot = DataLocation.setAsideRoot(data());
            if (!files.exists(setAsideRoot)) {
                files.createDirectories(setAsideRoot);
            }
            files.copyOwnership(data(), setAsideRoot);
        }

        @Override
        public void recover() throws IOException {
            requireMounted();
            if (files.exists(moving())) {
                files.moveContents(moving(), data(), MovableDataDirectory.NO_EXCLUSIONS);
                files.removeEmpty(moving());
            }
        }

        /**
         * Requires the directory to be mounted. After a reboot it may not be, and the move would act on the wrong disk.
         */
        private void requireMounted() throws IOException {
            if (!files.isMountPoint(data())) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        data() + " was a separate file system when this operation started, but it is not mounted now",
                        "mount it, then try again");
            }
        }

        /** Moves the contents out, including any that a failed {@link #moveIn} left in transit. */
        @Override
        public void moveOut(Path to) throws IOException {
            createWorkDirectory();
            if (now.isSettled()) {
                files.createPrivateDirectory(moving());
                files.copyOwnership(data(), moving());
            }
            files.moveContents(data(), moving(), MovableDataDirectory.NON_DATA_ENTRIES);
            files.rename(moving(), to);
        }

        @Override
        public void moveIn(Path from) throws IOException {
            if (files.hasContents(data(), MovableDataDirectory.NON_DATA_ENTRIES)) {
                throw new FileAlreadyExistsException(data().toString());
            }
            files.rename(from, moving());
            recover();
        }
    }
}
