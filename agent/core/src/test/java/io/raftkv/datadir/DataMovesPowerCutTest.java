package io.raftkv.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.disk.DiskFile;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cuts the power during each disk operation of a data directory move. The old data must survive, and the next process
 * must be able to either complete the move or undo it.
 */
final class DataMovesPowerCutTest {
    private static final Path DATA = Path.of("/srv/kv");

    /** The simulated disk has no owners or permissions. */
    private static final class MemoryFiles extends LocalFiles {
        private final boolean mounted;

        MemoryFiles(SimulatedDisk disk, boolean mounted) {
            super(disk);
            this.mounted = mounted;
        }

        @Override
        public boolean isMountPoint(Path directory) {
            return mounted && directory.equals(DATA);
        }

        @Override
        void setMode(Path path, String mode) {}

        @Override
        void denyOthers(Path directory) {}

        @Override
        void copyOwnership(Path dataDirectory, Path tree) {}
    }

    private final class Scenario {
        private final SimulatedDisk disk;
        private final MovableDataDirectory movable;

        Scenario(boolean mounted, boolean unpacked, long seed) throws IOException {
            disk = new SimulatedDisk(seed);
            write(DATA.resolve("deep/old"));
            write(DATA.resolve("older"));
            MemoryFiles files = new MemoryFiles(disk, mounted);
            Path workDirectory = mounted ? DATA.resolve("set-aside") : DATA.getParent();
            DataLocation location = new DataLocation(DATA, Optional.of(workDirectory.resolve("kv.backup.1")), "9f2c");
            movable = new MovableDataDirectory(files, LocalDataMover.of(files), location);
            if (unpacked) {
                movable.move(DataMove.BEGIN_UNPACKING);
                write(location.unpacking().resolve("new"));
                movable.move(DataMove.END_UNPACKING);
            }
        }

        private void write(Path path) throws IOException {
            disk.createDirectories(path.getParent());
            try (DiskFile file = disk.create(path)) {
                file.write(ByteBuffer.wrap(new byte[] {1}), 0);
                file.sync();
            }
            disk.syncDirectory(path.getParent());
        }

        /** Runs the move with a power cut at its nth disk operation. Returns false if the move had fewer operations. */
        boolean moveWithPowerCut(DataMove move, long operation, Survival survival) throws IOException {
            long at = disk.operations() + operation;
            disk.cutPowerAt(at);
            try {
                movable.move(move);
            } catch (IOException powerCut) {
                // The next process continues from the state that survived.
            }
            boolean reached = disk.operations() >= at;
            disk.crash(survival);
            return reached;
        }

        private boolean hasOldData(Path directory) throws IOException {
            return disk.exists(directory.resolve("deep/old")) && disk.exists(directory.resolve("older"));
        }

        void assertOldDataInPlace(String when) throws IOException {
            assertThat(hasOldData(DATA)).as("the old data is back, %s", when).isTrue();
            assertThat(disk.exists(DATA.resolve("new"))).as(when).isFalse();
        }

        void assertOldDataSetAside(String when) throws IOException {
            assertThat(hasOldData(movable.location().aside().orElseThrow()))
                    .as("the old data is aside, %s", when)
                    .isTrue();
        }
    }

    private void cutPowerAtEveryOperation(boolean mounted, DataMove move, DataMove undo) throws IOException {
        boolean restores = move == DataMove.PUT_IN_PLACE;
        for (Survival survival : Survival.values()) {
            boolean reached = true;
            for (long operation = 1; reached; operation++) {
                String when = move + " cut at change " + operation + ", " + survival + " survives";
                Scenario resumed = new Scenario(mounted, restores, operation);
                reached = resumed.moveWithPowerCut(move, operation, survival);
                resumed.movable.move(move);
                resumed.assertOldDataSetAside(when);
                assertThat(resumed.disk.exists(DATA.resolve("new"))).as(when).isEqualTo(restores);

                Scenario undone = new Scenario(mounted, restores, operation);
                undone.moveWithPowerCut(move, operation, survival);
                undone.movable.move(undo);
                undone.assertOldDataInPlace(when);

                Scenario cutDuringUndo = new Scenario(mounted, restores, operation);
                cutDuringUndo.movable.move(move);
                cutDuringUndo.moveWithPowerCut(undo, operation, survival);
                cutDuringUndo.movable.move(undo);
                cutDuringUndo.assertOldDataInPlace("and " + undo + " " + when);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothingWhileDataIsSetAside(boolean mounted) throws IOException {
        cutPowerAtEveryOperation(mounted, DataMove.SET_ASIDE, DataMove.PUT_BACK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothingWhileARestoreIsPutInPlace(boolean mounted) throws IOException {
        cutPowerAtEveryOperation(mounted, DataMove.PUT_IN_PLACE, DataMove.TAKE_OUT);
    }
}
