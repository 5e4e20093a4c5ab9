package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.LocalDisk;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotFixture;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.StateTotals;
import io.raftkv.util.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a RocksDB checkpoint, or a snapshot received from the leader, becomes a snapshot in {@code snapshots/}. */
class SnapshotPublisherTest {
    private final LocalDisk disk = new LocalDisk();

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
    void shouldDescribeCheckpointInManifest() throws Exception {
        PublishedSnapshot snapshot = node.snapshot();

        assertThat(snapshot.directory())
                .isEqualTo(node.store
                        .directory()
                        .resolve("snapshot-" + snapshot.manifest().index()));
        try (KeySpaceView view = RocksKeySpace.openReadOnly(snapshot.directory())) {
            assertThat(snapshot.manifest().findMismatch(view.header())).isEmpty();
            assertThat(StateTotals.of(view).matches(view.header())).isTrue();
        }
        assertThat(snapshot.manifest().members()).isEqualTo(SnapshotFixture.MEMBERS);
        assertThat(snapshot.manifestSha256())
                .isEqualTo(Sha256.of(Files.readAllBytes(snapshot.directory().resolve(SnapshotManifest.FILE_NAME))));
        assertThat(SnapshotVerificationLevel.FULL.verify(disk, snapshot.directory()))
                .isEqualTo(snapshot.manifest());
    }

    @Test
    void shouldReturnTheSameSnapshotWhenNothingWasAppliedSince() throws Exception {
        PublishedSnapshot first = node.snapshot();
        assertThat(node.publisher.create(node.state, node.origin())).isEqualTo(first);
        assertThat(disk.list(node.store.directory())).containsExactly(first.directory());
    }

    @Test
    void shouldShareUnchangedFilesWithPreviousSnapshot() throws Exception {
        PublishedSnapshot first = node.snapshot();
        // Advances the applied index without changing a key.
        node.skip(1);
        PublishedSnapshot second = node.publisher.create(node.state, node.origin());

        SnapshotFileEntry shared = first.manifest().files().stream()
                .filter(file -> file.name().endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        assertThat(second.manifest().files()).contains(shared);
        assertThat(Files.isSameFile(
                        first.directory().resolve(shared.name()),
                        second.directory().resolve(shared.name())))
                .isTrue();
        assertThat(SnapshotVerificationLevel.FULL.verify(disk, second.directory()))
                .isEqualTo(second.manifest());
    }

    @Test
    void shouldAdoptAReceivedSnapshot() throws Exception {
        PublishedSnapshot sent = node.snapshot();
        Path received = directory.resolve("received");
        SnapshotFixture.copyOver(sent.directory(), received);
        Files.writeString(received.resolve("__raft_snapshot_meta"), "not ours");

        try (SnapshotFixture other = new SnapshotFixture(directory.resolve("node2"))) {
            PublishedSnapshot adopted = other.publisher.adopt(other.state, received);

            assertThat(adopted.manifest()).isEqualTo(sent.manifest());
            assertThat(adopted.directory().resolve("__raft_snapshot_meta")).doesNotExist();
            assertThat(SnapshotVerificationLevel.FULL.verify(disk, adopted.directory()))
                    .isEqualTo(sent.manifest());
            assertThat(other.store.choose().broughtIn()).isFalse();
            other.state.replace(SnapshotPublisher.source(adopted));
            assertThat(sent.manifest().findMismatch(other.state.header())).isEmpty();
        }
    }

    @Test
    void shouldNotPublishCorruptReceivedSnapshot() throws Exception {
        PublishedSnapshot sent = node.snapshot();
        Path received = directory.resolve("received");
        SnapshotFixture.copyOver(sent.directory(), received);
        Path damaged = received.resolve(sent.manifest().files().get(0).name());
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[bytes.length / 2] ^= 1;
        Files.write(damaged, bytes);

        try (SnapshotFixture other = new SnapshotFixture(directory.resolve("node2"))) {
            assertThatThrownBy(() -> other.publisher.adopt(other.state, received))
                    .isInstanceOf(SnapshotInvalidException.class)
                    .hasMessageContaining(damaged.getFileName().toString())
                    .hasMessageContaining("is corrupt");
            assertThat(other.store.candidates()).isEmpty();
            assertThat(disk.list(other.store.directory())).isEmpty();
        }
    }

    @Test
    void shouldRefuseAManifestThatContradictsItsState() throws Exception {
        PublishedSnapshot sent = node.snapshot();
        Path received = directory.resolve("received");
        SnapshotFixture.copyOver(sent.directory(), received);
        Path manifest = received.resolve(SnapshotManifest.FILE_NAME);
        // Removes the manifest's checksum, so that only a comparison with the state reveals the wrong index.
        Files.writeString(
                manifest,
                Files.readString(manifest)
                        .replaceAll(",\\s+\"manifest_crc32c\" : \"[0-9a-f]+\"", "")
                        .replace(
                                "\"index\" : " + sent.manifest().index(),
                                "\"index\" : " + (sent.manifest().index() + 1)));

        try (SnapshotFixture other = new SnapshotFixture(directory.resolve("node2"))) {
            assertThatThrownBy(() -> other.publisher.adopt(other.state, received))
                    .isInstanceOf(SnapshotInvalidException.class)
                    .hasMessageContaining("manifest says");
        }
    }

    @Test
    void shouldResumeFromSnapshotAfterRestart() throws Exception {
        PublishedSnapshot snapshot = node.snapshot();
        node.close();
        try (RebuildableKeySpace restarted = RebuildableKeySpace.of(
                disk, node.data.resolve("state"), RocksOptions.ofBudget(8 << 20), SnapshotPublisher.source(snapshot))) {
            assertThat(snapshot.manifest().findMismatch(restarted.header())).isEmpty();
        }
    }
}
