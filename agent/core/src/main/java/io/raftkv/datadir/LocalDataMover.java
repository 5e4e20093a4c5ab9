package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Executes one operation's moves on a local data directory. */
public final class LocalDataMover {
    /** The local file system, accessed as the current user. */
    public static final LocalFiles FILES = new LocalFiles(new LocalDisk());

    private final LocalFiles files;
    private final DataLocation location;
    private final MovableDataDirectory state;
    private final DataMoveStrategy slot;

    private LocalDataMover(LocalFiles files, DataLocation location) {
        this.files = files;
        this.location = location;
        this.state = new MovableDataDirectory(files, of(files), location);
        this.slot = DataMoveStrategy.of(files, state);
    }

    public static DataMover of(LocalFiles files) {
        return (move, location) -> new LocalDataMover(files, location).execute(move);
    }

    private Optional<Path> execute(DataMove move) throws IOException {
        switch (move) {
            case REQUIRE_UNUSED -> files.lock(location.data()).close();
            case BEGIN_UNPACKING -> beginUnpacking();
            case END_UNPACKING -> endUnpacking();
            case DISCARD -> discard();
            case PROVIDE -> createIfMissing();
            case TIDY -> cleanUp();
            default -> {
                return executeLocked(move);
            }
        }
        return Optional.empty();
    }

    /** Executes a move while holding the directory's lock against agents, after recovering any interrupted move. */
    private Optional<Path> executeLocked(DataMove move) throws IOException {
        try (Closeable ignored = files.lock(location.data())) {
            slot.recover();
            switch (move) {
                case PUT_IN_PLACE -> install();
                case SET_ASIDE -> moveAside();
                case DELETE -> {
                    moveAside();
                    files.deleteTree(location.aside().orElseThrow());
                }
                case PUT_BACK -> {
                    files.deleteTree(location.partial());
                    moveBack();
                }
                case TAKE_OUT -> {
                    return uninstall();
                }
                default -> {
                    return state.isSetAside() ? keepIfOpened() : Optional.empty();
                }
            }
            return Optional.empty();
        }
    }

    private void beginUnpacking() throws IOException {
        slot.createWorkDirectory();
        files.deleteTree(location.partial());
        files.createPrivateDirectory(location.partial());
    }

    private void endUnpacking() throws IOException {
        files.copyOwnership(location.data(), location.unpacking());
        files.rename(location.partial(), location.staging());
    }

    private void discard() throws IOException {
        files.deleteTree(location.partial());
        if (state.wasOpened(location.unpacked())) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    "an agent has used " + location.unpacked() + ", so it is not deleted",
                    "check its contents");
        }
        files.deleteTree(location.staging());
    }

    private void install() throws IOException {
        if (state.isInstalled()) {
            return; // only an interrupted move had to be completed
        }
        moveAside();
        try {
            slot.moveIn(location.unpacked());
        } catch (IOException e) {
            rollBackAfter(e);
        }
    }

    private void rollBackAfter(IOException cause) throws IOException {
        try {
            if (state.isOccupied()) {
                slot.moveOut(location.unpacked());
            }
            moveBack();
        } catch (IOException e) {
            cause.addSuppressed(e);
            throw new OfflineException(
                    AgentExitCode.FAILURE,
                    "the restore failed (" + ErrorMessages.of(cause) + ") and the old data could not be put back",
                    location.aside()
                            .map(aside -> "the old data is intact: move everything in " + aside + " back into "
                                    + location.data())
                            .orElse(null),
                    cause);
        }
        throw new OfflineException(
                AgentExitCode.ROLLED_BACK,
                "the restored data could not be put in place: " + ErrorMessages.of(cause) + "; " + location.data()
                        + " is as it was before",
                null,
                cause);
    }

    private Optional<Path> uninstall() throws IOException {
        Optional<Path> kept = Optional.empty();
        if (state.isInstalled() && state.isSetAside()) {
            kept = keepIfOpened();
            if (state.isOccupied()) {
                slot.moveOut(location.unpacked());
            }
        }
        moveBack();
        return kept;
    }

    private void createIfMissing() throws IOException {
        if (files.exists(location.data())) {
            return;
        }
        files.deleteTree(location.partial());
        files.createPrivateDirectory(location.partial());
        files.copyOwnership(location.aside().orElse(location.data()), location.partial());
        files.rename(location.partial(), location.data());
    }

    private Optional<Path> keepIfOpened() throws IOException {
        boolean unopened = state.isInstalled() && !state.wasOpened(location.data());
        if (state.isOccupied() && !unopened) {
            if (files.exists(location.aborted())) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        location.data() + " was used again after the abort started, and " + location.aborted()
                                + " already exists",
                        "move one of them away, then try again");
            }
            slot.moveOut(location.aborted());
        }
        return files.exists(location.aborted()) ? Optional.of(location.aborted()) : Optional.empty();
    }

    private void cleanUp() throws IOException {
        if (state.isInstalled()) {
            files.deleteTree(location.staging());
        }
    }

    private void moveAside() throws IOException {
        if (state.isSetAside()) {
            if (state.isOccupied()) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        location.data() + " was created after this operation started; it was not changed",
                        "if an agent created it, stop that agent and move the directory away, then try again");
            }
            return;
        }
        if (!files.exists(location.data())) {
            return;
        }
        try {
            files.denyOthers(location.data());
            slot.moveOut(location.aside().orElseThrow());
        } catch (IOException e) {
            recoverAfter(e);
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    location.data() + " cannot be set aside: " + ErrorMessages.of(e) + "; nothing was changed",
                    "check its owner, and what is mounted there, then try again",
                    e);
        }
    }

    private void recoverAfter(IOException cause) throws IOException {
        try {
            slot.recover();
        } catch (IOException e) {
            cause.addSuppressed(e);
            throw new OfflineException(
                    AgentExitCode.FAILURE,
                    "only part of the old data was set aside: " + ErrorMessages.of(cause) + "; nothing is lost",
                    "fix that, then resume or roll back the operation: raftkvctl op list --unfinished",
                    cause);
        }
    }

    private void moveBack() throws IOException {
        if (location.aside().isEmpty() || !files.exists(location.aside().get())) {
            return;
        }
        if (state.isOccupied()) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    location.data() + " already exists and blocks restoring the old data from "
                            + location.aside().get(),
                    "move it away, then try again");
        }
        slot.moveIn(location.aside().get());
    }
}
