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

/** The power fails inside each single change of each move: all of the old data is left, and who comes next ends right. */
final class DataMovesPowerCutTest {
    private static final Path DATA = Path.of("/srv/kv");

    /** Files in memory belong to nobody. */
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
        void copyOwnership(Path dataDirectory, Path tree) {}
    }

    private final class Life {
        private final SimulatedDisk disk;
        private final MovableDataDirectory moved;

        Life(boolean mounted, boolean unpacked, long seed) throws IOException {
            disk = new SimulatedDisk(seed);
            write(DATA.resolve("deep/old"));
            write(DATA.resolve("older"));
            MemoryFiles files = new MemoryFiles(disk, mounted);
            Path beside = mounted ? DATA.resolve("set-aside") : DATA.getParent();
            DataLocation place = new DataLocation(DATA, Optional.of(beside.resolve("kv.backup.1")), "9f2c");
            moved = new MovableDataDirectory(files, LocalDataMover.of(files), place);
            if (unpacked) {
                moved.move(DataMove.BEGIN_UNPACKING);
                write(place.unpacking().resolve("new"));
                moved.move(DataMove.END_UNPACKING);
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

        /** @return false once there was nothing left that the power could have cut short */
        boolean isCutIn(DataMove move, long change, Survival survival) throws IOException {
            long at = disk.operations() + change;
            disk.cutPowerAt(at);
            try {
                moved.move(move);
            } catch (IOException powerCut) {
                // the next process sees what is left
            }
            boolean reached = disk.operations() >= at;
            disk.crash(survival);
            return reached;
        }

        private boolean holds(Path directory) throws IOException {
            return disk.exists(directory.resolve("deep/old")) && disk.exists(directory.resolve("older"));
        }

        void requireAsBefore(String when) throws IOException {
            assertThat(holds(DATA)).as("the old data is back, %s", when).isTrue();
            assertThat(disk.exists(DATA.resolve("new"))).as(when).isFalse();
        }

        void requireAside(String when) throws IOException {
            assertThat(holds(moved.location().aside().orElseThrow()))
                    .as("the old data is aside, %s", when)
                    .isTrue();
        }
    }

    private void cutEverywhere(boolean mounted, DataMove move, DataMove undo) throws IOException {
        boolean restores = move == DataMove.PUT_IN_PLACE;
        for (Survival survival : Survival.values()) {
            boolean reached = true;
            for (long change = 1; reached; change++) {
                String when = move + " cut at change " + change + ", " + survival + " survives";
                Life goesOn = new Life(mounted, restores, change);
                reached = goesOn.isCutIn(move, change, survival);
                goesOn.moved.move(move);
                goesOn.requireAside(when);
                assertThat(goesOn.disk.exists(DATA.resolve("new"))).as(when).isEqualTo(restores);

                Life goesBack = new Life(mounted, restores, change);
                goesBack.isCutIn(move, change, survival);
                goesBack.moved.move(undo);
                goesBack.requireAsBefore(when);

                Life cutAgain = new Life(mounted, restores, change);
                cutAgain.moved.move(move);
                cutAgain.isCutIn(undo, change, survival);
                cutAgain.moved.move(undo);
                cutAgain.requireAsBefore("and " + undo + " " + when);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothingWhileDataIsSetAside(boolean mounted) throws IOException {
        cutEverywhere(mounted, DataMove.SET_ASIDE, DataMove.PUT_BACK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothingWhileARestoreIsPutInPlace(boolean mounted) throws IOException {
        cutEverywhere(mounted, DataMove.PUT_IN_PLACE, DataMove.TAKE_OUT);
    }
}
