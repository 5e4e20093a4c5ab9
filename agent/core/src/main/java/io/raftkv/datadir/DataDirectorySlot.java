package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;

/**
 * The place of a data directory, whose content is moved in and out as a whole. After an interruption, and once {@link
 * #recover} was called, it is in the state either before such a move or after it.
 */
interface DataDirectorySlot {
    static DataDirectorySlot of(LocalFiles files, MovableDataDirectory now) {
        return now.location().isMounted() ? new MountSlot(files, now) : new DirectorySlot(files, now);
    }

    /** Makes the directory that holds what lies beside the data meanwhile. */
    void createWorkDirectory() throws IOException;

    /** Ends a move that was interrupted. */
    void recover() throws IOException;

    /** @param to does not exist; replaced is nothing */
    void moveOut(Path to) throws IOException;

    /** @param from is gone afterwards */
    void moveIn(Path from) throws IOException;

    /** A data directory that can be renamed, which the file system does as a whole or not at all. */
    record DirectorySlot(LocalFiles files, MovableDataDirectory now) implements DataDirectorySlot {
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
     * A data directory that is the root of a file system, and so cannot be renamed. What is in it moves instead, piece
     * by piece, through {@code set-aside/moving/}: what that holds belongs into the data directory, whichever way it
     * was going, and no agent starts while it exists ({@code agent/docs/data-directory.md}). It comes and goes by
     * a rename, and so does the whole.
     */
    record MountSlot(LocalFiles files, MovableDataDirectory now) implements DataDirectorySlot {
        private Path data() {
            return now.location().data();
        }

        private Path moving() {
            return now.location().moving();
        }

        /** An agent sets aside there, too, and has to be able to. */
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

        /** After a reboot it may not be: what is asked and done here would be asked and done on another disk. */
        private void requireMounted() throws IOException {
            if (!files.isMountPoint(data())) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        data() + " was a separate file system when this operation started, but it is not mounted now",
                        "mount it, then try again");
            }
        }

        /** Also takes along what a failure of {@link #moveIn} left half way. */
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
