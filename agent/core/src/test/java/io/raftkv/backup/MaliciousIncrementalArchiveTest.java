package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.TarBytes.Entry;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a modified incremental backup is either rejected or restores exactly the entries that were backed up. Its
 * parent ends at index 40, and it contains the entries 41 to 60.
 */
class MaliciousIncrementalArchiveTest {
    private static final long SEED = Long.getLong("archive.seed", 20_250_109);
    private static final int ARCHIVES = Integer.getInteger("archive.count", 200);

    @TempDir
    Path directory;

    private Path fullBackup;
    private Path honest;
    private Path hostile;
    private Path target;
    private List<Entry> entries;
    private Map<String, String> originalFiles;
    private int refused;

    @BeforeEach
    void backUp() throws IOException {
        BackupFixture node = new BackupFixture(directory.resolve("data"));
        node.writeLog(1, 60);
        node.writeSnapshot(20);
        fullBackup = directory.resolve("first.tar.gz");
        honest = directory.resolve("honest.tar.gz");
        hostile = directory.resolve("hostile.tar.gz");
        target = directory.resolve("target");
        BackupManifest parent = node.write(20, 40, fullBackup).manifest();
        node.writeContinuation(parent, 60, honest);
        entries = TarBytes.read(honest);
        Files.copy(honest, hostile);
        restore();
        originalFiles = BackupFixture.tree(target);
        new LocalDisk().deleteTree(target);
    }

    private void restore() throws IOException {
        RestorePoint end = new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(List.of(fullBackup, hostile), RestoreTarget.LATEST, BackupProgressListener.NONE);
        BackupFixture.extract(end, target, Optional.empty());
    }

    @Test
    void shouldRejectOrRestoreExactly() throws IOException {
        System.out.println("hostile continuations seed=" + SEED);
        Random random = new Random(SEED);
        byte[] original = Files.readAllBytes(honest);
        for (int count = 0; count < ARCHIVES; count++) {
            if (random.nextBoolean()) {
                Files.write(hostile, ArchiveMutations.ofBytes(random, original));
            } else {
                TarBytes.write(hostile, ArchiveMutations.ofEntries(random, entries));
            }
            requireRejectedOrIntact();
        }
        assertThat(refused).isGreaterThan(ARCHIVES / 2);
    }

    @Test
    void shouldRejectManifestWithWrongLogPositionOrParent() throws IOException {
        requireRefused("\"index\" : 40", "\"index\" : 39");
        requireRefused("\"index\" : 60", "\"index\" : 59");
        requireRefused("\"term\" : 3", "\"term\" : 2");
        requireRefused("\"epoch\" : 1", "\"epoch\" : 2");
        requireRefused(BackupFixture.CLUSTER.toString(), "00000000-0000-4000-8000-000000000002");
        requireRefused("\"last_stamp_millis\" : 1060", "\"last_stamp_millis\" : 1059");
        requireRefused("\"parent\"", "\"parents\"");
        requireRefused("\"b-20250109T123045Z\"", "\"../../evil\"");
        requireRefused("\"format_version\" : 2", "\"format_version\" : 1");
    }

    /** Replaces text in the incremental backup's manifest, and asserts that the restore is rejected. */
    private void requireRefused(String from, String to) throws IOException {
        int before = refused;
        TarBytes.write(
                hostile,
                entries.stream()
                        .map(entry ->
                                entry.name().endsWith(BackupManifest.FILE_NAME) ? changed(entry, from, to) : entry)
                        .toList());
        requireRejectedOrIntact();
        assertThat(refused).as("%s instead of %s", to, from).isEqualTo(before + 1);
    }

    private static Entry changed(Entry manifest, String from, String to) {
        String text = new String(manifest.content(), StandardCharsets.UTF_8);
        assertThat(text).contains(from);
        return Entry.file(manifest.name(), text.replace(from, to).getBytes(StandardCharsets.UTF_8));
    }

    private void requireRejectedOrIntact() throws IOException {
        try {
            restore();
            assertThat(BackupFixture.tree(target)).isEqualTo(originalFiles);
        } catch (BackupInvalidException e) {
            refused++;
            assertThat(e).hasMessageContaining(hostile.toString());
        }
        new LocalDisk().deleteTree(target);
        try (var children = Files.list(directory)) {
            assertThat(children.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("data", "first.tar.gz", "honest.tar.gz", "hostile.tar.gz");
        }
    }
}
