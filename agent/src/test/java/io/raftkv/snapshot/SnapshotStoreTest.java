package io.raftkv.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests which snapshot a node chooses at startup, and which snapshots it prunes. The {@code published} marker file
 * identifies the node's own snapshots. Any other snapshot was imported ({@code broughtIn}) by an operator for a
 * restore, so it takes precedence.
 */
class SnapshotStoreTest {
    @TempDir
    private Path directory;

    private SnapshotFixture node;

    @BeforeEach
    void open() throws Exception {
        node = new SnapshotFixture(directory.resolve("node1"));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void shouldFindNoSnapshotsInNewDataDirectory() throws Exception {
        node.store.removeLeftovers();
        assertThat(node.store.candidates()).isEmpty();
        assertThat(node.store.newest()).isEmpty();
        assertThat(node.store.choose().chosen()).isEmpty();
    }

    @Test
    void shouldChooseNewestLocalSnapshot() throws Exception {
        node.snapshot();
        node.snapshot();
        PublishedSnapshot highest = node.snapshot();

        SnapshotSelection choice = node.store.choose();

        assertThat(choice.chosen()).contains(highest);
        assertThat(choice.broughtIn()).isFalse();
        assertThat(choice.others()).hasSize(2);
        assertThat(node.store.newest()).contains(highest);
    }

    @Test
    void shouldPreferImportedSnapshotEvenIfOlder() throws Exception {
        PublishedSnapshot backup = backedUp(node.snapshot());
        node.snapshot();
        node.backdateFiles();
        SnapshotFixture.copyOver(backup.directory(), node.store.directory().resolve(name(backup)));

        SnapshotSelection choice = node.store.choose();

        assertThat(choice.chosen().orElseThrow().manifest()).isEqualTo(backup.manifest());
        assertThat(choice.broughtIn()).isTrue();
    }

    @Test
    void shouldRecognizeForeignSnapshotWithPreservedTimestamps() throws Exception {
        PublishedSnapshot foreign;
        try (SnapshotFixture other = new SnapshotFixture(directory.resolve("node2"))) {
            foreign = other.snapshot();
        }
        node.snapshot();
        PublishedSnapshot own = node.snapshot();
        node.store.prune(1);
        node.store.markAllPublished();
        SnapshotFixture.copyKeepingTimes(
                foreign.directory(), node.store.directory().resolve(name(foreign)));

        SnapshotSelection choice = node.store.choose();

        assertThat(own.manifest().index()).isGreaterThan(foreign.manifest().index());
        assertThat(choice.chosen().orElseThrow().manifest()).isEqualTo(foreign.manifest());
    }

    @Test
    void shouldTreatAllSnapshotsAsImportedWithoutMarkerFile() throws Exception {
        PublishedSnapshot snapshot = node.snapshot();
        Files.delete(node.data.resolve("published"));
        assertThat(node.store.choose().chosen()).contains(snapshot);
        assertThat(node.store.choose().broughtIn()).isTrue();
    }

    @Test
    void shouldStopPreferringImportedSnapshotOnceAcknowledged() throws Exception {
        PublishedSnapshot backup = backedUp(node.snapshot());
        PublishedSnapshot own = node.snapshot();
        node.backdateFiles();
        SnapshotFixture.copyOver(backup.directory(), node.store.directory().resolve(name(backup)));

        node.store.markAllPublished();

        assertThat(node.store.choose().chosen()).contains(own);
        assertThat(node.store.choose().broughtIn()).isFalse();
    }

    @Test
    void shouldNotFallBackToLocalSnapshotWhenImportedSnapshotIsCorrupt() throws Exception {
        PublishedSnapshot backup = backedUp(node.snapshot());
        node.snapshot();
        node.backdateFiles();
        Path copied = node.store.directory().resolve(name(backup));
        SnapshotFixture.copyOver(backup.directory(), copied);
        Corruption.FLIPPED_BYTE.apply(copied.resolve(anyFile(backup)));

        SnapshotSelection choice = node.store.choose();

        assertThat(choice.chosen()).isEmpty();
        assertThat(choice.broughtIn()).isTrue();
        assertThat(choice.others())
                .anySatisfy(other -> assertThat(other.problem()).contains("is corrupt"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotChooseADamagedSnapshot(Corruption corruption) throws Exception {
        PublishedSnapshot good = node.snapshot();
        PublishedSnapshot bad = node.snapshot();
        Path victim = bad.directory().resolve(corruption.victim(bad, good));
        corruption.apply(victim);
        // Resets the modification times, so that the corrupt snapshot does not look imported.
        Files.setLastModifiedTime(bad.directory(), Files.getLastModifiedTime(good.directory()));
        if (Files.exists(victim)) {
            Files.setLastModifiedTime(victim, Files.getLastModifiedTime(good.directory()));
        }

        assertThatThrownBy(() -> SnapshotVerificationLevel.FULL.verify(node.disk, bad.directory()))
                .isInstanceOf(SnapshotInvalidException.class)
                .hasMessageContaining(bad.directory().toString());
        SnapshotSelection choice = node.store.choose();
        assertThat(choice.chosen()).contains(good);
        assertThat(choice.others().get(0).problem()).isNotEmpty();
    }

    @Test
    void shouldRejectSnapshotWhoseDirectoryNameHasAnotherIndex() throws Exception {
        PublishedSnapshot snapshot = node.snapshot();
        Files.move(snapshot.directory(), node.store.directory().resolve("snapshot-999999"));
        assertThat(node.store.candidates()).singleElement().satisfies(found -> {
            assertThat(found.isUsable()).isFalse();
            assertThat(found.problem()).contains("its manifest is for index");
        });
    }

    @Test
    void shouldKeepTheNewestSnapshotsAndTheDamagedOnes() throws Exception {
        PublishedSnapshot damaged = node.snapshot();
        PublishedSnapshot second = node.snapshot();
        PublishedSnapshot third = node.snapshot();
        Files.delete(damaged.directory().resolve(anyFile(damaged)));

        assertThat(node.store.prune(1)).isEqualTo(1);

        assertThat(second.directory()).doesNotExist();
        assertThat(third.directory()).exists();
        assertThat(damaged.directory()).exists();
        assertThat(SnapshotVerificationLevel.FULL.verify(node.disk, third.directory()))
                .isEqualTo(third.manifest());
        assertThatThrownBy(() -> node.store.prune(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldPruneHeldSnapshotOnceReleased() throws Exception {
        PublishedSnapshot first = node.snapshot();
        node.snapshot();
        SnapshotHold hold = node.store.hold(first);
        SnapshotHold another = node.store.hold(first);

        assertThat(node.store.prune(1)).isZero();
        hold.close();
        assertThat(first.directory()).exists();
        another.close();
        assertThat(first.directory()).doesNotExist();
        assertThat(node.store.newest()).isPresent();
    }

    @Test
    void shouldDeleteIncompleteSnapshots() throws Exception {
        PublishedSnapshot whole = node.snapshot();
        Files.createDirectories(node.store.directory().resolve(".staging-1-1"));
        Files.createDirectories(node.store.directory().resolve(".discarded-snapshot-3"));
        Files.writeString(node.store.directory().resolve(".discarded-snapshot-3/000009.sst"), "half");

        node.store.removeLeftovers();

        assertThat(node.disk.list(node.store.directory())).containsExactly(whole.directory());
    }

    @Test
    void shouldOrderByEpochBeforeIndex() throws Exception {
        PublishedSnapshot older;
        try (SnapshotFixture other = new SnapshotFixture(directory.resolve("node2"))) {
            other.snapshot();
            older = other.snapshot();
        }
        node.epoch(2);
        PublishedSnapshot newer = node.snapshot();
        SnapshotFixture.copyOver(older.directory(), node.store.directory().resolve(name(older)));
        node.store.markAllPublished();

        assertThat(older.manifest().index()).isGreaterThan(newer.manifest().index());
        assertThat(node.store.choose().chosen()).contains(newer);
    }

    private PublishedSnapshot backedUp(PublishedSnapshot snapshot) throws IOException {
        Path backup = directory.resolve("backup").resolve(name(snapshot));
        SnapshotFixture.copyOver(snapshot.directory(), backup);
        return new PublishedSnapshot(backup, snapshot.manifest(), snapshot.manifestSha256());
    }

    private static String name(PublishedSnapshot snapshot) {
        return snapshot.directory().getFileName().toString();
    }

    private static String anyFile(PublishedSnapshot snapshot) {
        return snapshot.manifest().files().get(0).name();
    }

    enum Corruption {
        FLIPPED_BYTE,
        TRUNCATED,
        EXTENDED,
        MISSING,
        MANIFEST_MISSING,
        MANIFEST_TRUNCATED,
        MANIFEST_ZEROED;

        /** Returns a file that the other snapshot does not share, so that only this snapshot is corrupted. */
        String victim(PublishedSnapshot snapshot, PublishedSnapshot other) {
            if (name().startsWith("MANIFEST")) {
                return SnapshotManifest.FILE_NAME;
            }
            return snapshot.manifest().files().stream()
                    .filter(file -> !other.manifest().files().contains(file))
                    .findFirst()
                    .orElseThrow()
                    .name();
        }

        void apply(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            switch (this) {
                case FLIPPED_BYTE -> {
                    bytes[bytes.length / 2] ^= 1;
                    Files.write(file, bytes);
                }
                case TRUNCATED, MANIFEST_TRUNCATED -> Files.write(file, List.of());
                case EXTENDED -> Files.writeString(file, "x", StandardOpenOption.APPEND);
                case MISSING, MANIFEST_MISSING -> Files.delete(file);
                case MANIFEST_ZEROED -> Files.write(file, new byte[bytes.length]);
            }
        }
    }

    /**
     * Closing a hold prunes, but cannot report a failed fsync. A later fsync may succeed although the change was lost.
     */
    @Test
    void shouldNotPublishAfterUnreportedFsyncFailure() throws Exception {
        PublishedSnapshot first = node.snapshot();
        node.snapshot();
        AtomicBoolean failing = new AtomicBoolean();
        Disk disk = (Disk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    if (failing.get() && method.getName().equals("syncDirectory")) {
                        throw new FsyncFailedException((Path) arguments[0], new IOException("I/O error"));
                    }
                    return method.invoke(node.disk, arguments);
                });
        SnapshotStore store = new SnapshotStore(disk, node.data);
        SnapshotHold backup = store.hold(first);
        assertThat(store.prune(1)).isZero();
        failing.set(true);
        backup.close();
        failing.set(false);

        assertThatThrownBy(() -> new SnapshotPublisher(disk, store).create(node.state, node.origin()))
                .matches(FsyncFailedException::isCauseOf);
    }
}
