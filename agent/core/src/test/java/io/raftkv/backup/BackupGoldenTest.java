package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that archives of every format version stay readable, and that the current code still writes the same bytes.
 * The uncompressed tar streams are compared, because the compressed bytes depend on the zlib version. To regenerate the
 * golden files of version 2 and later, run with {@code -Dgolden.write=true}.
 */
class BackupGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/testdata");
    private static final Path VERSION_ONE = GOLDEN.resolve("backup-v1");
    private static final Path GOLDEN_FULL = GOLDEN.resolve("backup-v2/alone.tar.gz");
    private static final Path GOLDEN_INCREMENTAL = GOLDEN.resolve("backup-v2/continuation.tar.gz");

    @TempDir
    Path directory;

    private Path full;
    private Path incremental;

    @BeforeEach
    void write() throws IOException {
        BackupFixture node = new BackupFixture(directory.resolve("data"));
        node.writeLog(1, 60);
        node.writeSnapshot(20);
        full = directory.resolve("alone.tar.gz");
        incremental = directory.resolve("continuation.tar.gz");
        BackupManifest parent = node.write(20, 50, full).manifest();
        node.writeContinuation(parent, 55, incremental);
        if (Boolean.getBoolean("golden.write")) {
            Files.createDirectories(GOLDEN_FULL.getParent());
            for (Path golden : List.of(GOLDEN_FULL, GOLDEN_INCREMENTAL)) {
                Files.deleteIfExists(golden);
                Files.copy(directory.resolve(golden.getFileName()), golden);
            }
        }
    }

    @Test
    void shouldReadTheArchiveOfFormatOne() throws IOException {
        VerifiedBackup verified = requireReadable(VERSION_ONE.resolve("raftkv-20250109-123045.tar.gz"));
        assertThat(verified.state()).isEmpty();
        assertThat(verified.knownState().index()).isEqualTo(20);
    }

    @Test
    void shouldReadFormatOneArchiveWithoutManifestChecksum() throws IOException {
        requireReadable(VERSION_ONE.resolve("snapshot-manifest-without-checksum.tar.gz"));
    }

    @Test
    void shouldReadTheArchivesOfFormatTwo() throws IOException {
        VerifiedBackup first = requireReadable(GOLDEN_FULL);
        assertThat(first.state()).contains(BackupFixture.stateAt(50));
        VerifiedBackup second = BackupFixture.verify(GOLDEN_INCREMENTAL);
        assertThat(second.snapshot()).isEmpty();
        assertThat(second.parent()).contains("b-20250109T123045Z");
        RestorePoint end = RestorePoint.endOf(List.of(first, second));
        assertThat(end.last()).isEqualTo(new LogPosition(BackupFixture.TERM, 55));
        assertThat(end.state()).contains(BackupFixture.stateAt(55));
        Path target = directory.resolve("both");
        BackupFixture.extract(end, target, Optional.empty());
        assertThat(BackupFixture.tree(target)).hasSize(6);
    }

    /**
     * Each golden full backup has a snapshot at index 20 and the entries up to 50. It extracts to six files: four
     * snapshot files, the snapshot's manifest and one WAL segment.
     */
    private VerifiedBackup requireReadable(Path golden) throws IOException {
        VerifiedBackup verified = BackupFixture.verify(golden);
        assertThat(verified.follows()).isEqualTo(new LogPosition(BackupFixture.TERM, 20));
        assertThat(verified.last()).isEqualTo(new LogPosition(BackupFixture.TERM, 50));
        Path target = directory.resolve("golden");
        BackupFixture.extract(RestorePoint.endOf(verified), target, Optional.empty());
        assertThat(BackupFixture.tree(target)).hasSize(6);
        return verified;
    }

    @Test
    void shouldMatchFormatTwoGoldenFiles() throws IOException {
        assertThat(manifestOf(full)).isEqualTo(manifestOf(GOLDEN_FULL));
        assertThat(manifestOf(incremental)).isEqualTo(manifestOf(GOLDEN_INCREMENTAL));
        assertThat(tarOf(full)).isEqualTo(tarOf(GOLDEN_FULL));
        assertThat(tarOf(incremental)).isEqualTo(tarOf(GOLDEN_INCREMENTAL));
    }

    /** Enabling the Consul API requires format version 3, and enabling the revision history requires version 4. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void shouldUseTheFormatVersionThatItsCommandsRequire(int version) throws IOException {
        Path golden = GOLDEN.resolve("backup-v" + version + "/continuation.tar.gz");
        BackupFixture node = new BackupFixture(directory.resolve("consul"));
        node.writeLog(1, 50);
        List<Command> enable = List.of(
                version == 3 ? new Command.EnableConsul(Bytes.utf8("dc1")) : new Command.EnableHistory(1000, 4096, 0));
        node.writeLog(51, 51, CommandCodec.encode(new CommandGroup(1051, ClockReading.NONE, enable)));
        VerifiedBackup parent = BackupFixture.verify(GOLDEN_FULL);
        Path written = directory.resolve("consul.tar.gz");
        node.writeContinuation(parent.manifest().orElseThrow(), 51, written);
        if (Boolean.getBoolean("golden.write")) {
            Files.createDirectories(golden.getParent());
            Files.write(golden, Files.readAllBytes(written));
        }

        assertThat(BackupFixture.verify(written).manifest().orElseThrow().formatVersion())
                .isEqualTo(version);
        assertThat(tarOf(written)).isEqualTo(tarOf(golden));
        assertThat(RestorePoint.endOf(List.of(parent, BackupFixture.verify(golden)))
                        .state())
                .contains(BackupFixture.stateAt(51));
    }

    private static String manifestOf(Path archive) throws IOException {
        return new String(TarBytes.read(archive).get(1).content(), StandardCharsets.UTF_8);
    }

    private static byte[] tarOf(Path archive) throws IOException {
        try (InputStream input = new GZIPInputStream(Files.newInputStream(archive))) {
            return input.readAllBytes();
        }
    }
}
