package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Carries out the moves of one operation on one data directory of this machine. */
public final class LocalDataMover {
    /** Of this machine, with the rights of this user. */
    public static final LocalFiles FILES = new LocalFiles(new LocalDisk());

    private final LocalFiles files;
    private final DataLocation place;
    private final MovableDataDirectory now;
    private final DataDirectorySlot slot;

    private LocalDataMover(LocalFiles files, DataLocation place) {
        this.files = files;
        this.place = place;
        this.now = new MovableDataDirectory(files, of(files), place);
        this.slot = DataDirectorySlot.of(files, now);
    }

    public static DataMover of(LocalFiles files) {
        return (move, place) -> new LocalDataMover(files, place).carryOut(move);
    }

    private Optional<Path> carryOut(DataMove move) throws IOException {
        switch (move) {
            case REQUIRE_UNUSED -> files.claim(place.data()).close();
            case BEGIN_UNPACKING -> beginUnpacking();
            case END_UNPACKING -> endUnpacking();
            case DISCARD -> discard();
            case PROVIDE -> provide();
            case TIDY -> tidy();
            default -> {
                return carryOutAlone(move);
            }
        }
        return Optional.empty();
    }

    /** Keeps every agent off the directory, and first ends what was interrupted there. */
    private Optional<Path> carryOutAlone(DataMove move) throws IOException {
        try (Closeable ignored = files.claim(place.data())) {
            slot.settle();
            switch (move) {
                case PUT_IN_PLACE -> putInPlace();
                case SET_ASIDE -> moveAside();
                case DELETE -> {
                    moveAside();
                    files.deleteTree(place.aside().orElseThrow());
                }
                case PUT_BACK -> {
                    files.deleteTree(place.partial());
                    moveBack();
                }
                case TAKE_OUT -> {
                    return takeOut();
                }
                default -> {
                    return now.isSetAside() ? keepIfOpened() : Optional.empty();
                }
            }
            return Optional.empty();
        }
    }

    private void beginUnpacking() throws IOException {
        slot.makeSurroundings();
        files.deleteTree(place.partial());
        files.createPrivateDirectory(place.partial());
    }

    private void endUnpacking() throws IOException {
        files.giveToOwnerOf(place.data(), place.unpacking());
        files.rename(place.partial(), place.staging());
    }

    private void discard() throws IOException {
        files.deleteTree(place.partial());
        if (now.wasOpened(place.unpacked())) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    "an agent has used " + place.unpacked() + ", so it is not deleted",
                    "check its contents");
        }
        files.deleteTree(place.staging());
    }

    private void putInPlace() throws IOException {
        if (now.isInPlace()) {
            return; // all that was missing was the end of a move
        }
        moveAside();
        try {
            slot.moveIn(place.unpacked());
        } catch (IOException e) {
            putBackAfter(e);
        }
    }

    private void putBackAfter(IOException because) throws IOException {
        try {
            if (now.isTaken()) {
                slot.moveOut(place.unpacked());
            }
            moveBack();
        } catch (IOException e) {
            because.addSuppressed(e);
            throw new OfflineException(
                    AgentExitCode.FAILURE,
                    "the restore failed (" + ErrorMessages.of(because) + ") and the old data could not be put back",
                    place.aside()
                            .map(aside -> "the old data is intact: move everything in " + aside + " back into "
                                    + place.data())
                            .orElse(null),
                    because);
        }
        throw new OfflineException(
                AgentExitCode.ROLLED_BACK,
                "the restored data could not be put in place: " + ErrorMessages.of(because) + "; " + place.data()
                        + " is as it was before",
                null,
                because);
    }

    private Optional<Path> takeOut() throws IOException {
        Optional<Path> kept = Optional.empty();
        if (now.isInPlace() && now.isSetAside()) {
            kept = keepIfOpened();
            if (now.isTaken()) {
                slot.moveOut(place.unpacked());
            }
        }
        moveBack();
        return kept;
    }

    private void provide() throws IOException {
        if (files.exists(place.data())) {
            return;
        }
        files.deleteTree(place.partial());
        files.createPrivateDirectory(place.partial());
        files.giveToOwnerOf(place.aside().orElse(place.data()), place.partial());
        files.rename(place.partial(), place.data());
    }

    private Optional<Path> keepIfOpened() throws IOException {
        boolean unopened = now.isInPlace() && !now.wasOpened(place.data());
        if (now.isTaken() && !unopened) {
            if (files.exists(place.aborted())) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        place.data() + " was used again after the abort started, and " + place.aborted()
                                + " already exists",
                        "move one of them away, then try again");
            }
            slot.moveOut(place.aborted());
        }
        return files.exists(place.aborted()) ? Optional.of(place.aborted()) : Optional.empty();
    }

    private void tidy() throws IOException {
        if (now.isInPlace()) {
            files.deleteTree(place.staging());
        }
    }

    private void moveAside() throws IOException {
        if (now.isSetAside()) {
            if (now.isTaken()) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        place.data() + " was created after this operation started; it was not changed",
                        "if an agent created it, stop that agent and move the directory away, then try again");
            }
            return;
        }
        if (!files.exists(place.data())) {
            return;
        }
        try {
            slot.moveOut(place.aside().orElseThrow());
        } catch (IOException e) {
            settleAfter(e);
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    place.data() + " cannot be set aside: " + ErrorMessages.of(e) + "; nothing was changed",
                    "check its owner, and what is mounted there, then try again",
                    e);
        }
    }

    private void settleAfter(IOException because) throws IOException {
        try {
            slot.settle();
        } catch (IOException e) {
            because.addSuppressed(e);
            throw new OfflineException(
                    AgentExitCode.FAILURE,
                    "only part of the old data was set aside: " + ErrorMessages.of(because) + "; nothing is lost",
                    "fix that, then resume or roll back the operation: raftkvctl op list --unfinished",
                    because);
        }
    }

    private void moveBack() throws IOException {
        if (place.aside().isEmpty() || !files.exists(place.aside().get())) {
            return;
        }
        if (now.isTaken()) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    place.data() + " already exists and blocks restoring the old data from "
                            + place.aside().get(),
                    "move it away, then try again");
        }
        slot.moveIn(place.aside().get());
    }
}
