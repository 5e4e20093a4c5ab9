package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.TarBytes.Entry;
import io.raftkv.campaign.Campaign;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a malicious or corrupt archive is either rejected or restores only what was backed up, and that nothing is
 * written outside the target directory.
 *
 * <p>The characters are tar's entry types: '0' is a file, '5' a directory, 'L' a GNU long name and 'x' a pax header.
 * The octal size 077777777777 is 8 GiB, the largest that fits in a header.
 */
@Tag("slow")
class MaliciousArchiveTest {
    private static final long SEED = Long.getLong("archive.seed", 20_250_109);
    private static final int ARCHIVES = Integer.getInteger("archive.count", Campaign.scaled(100, 1_000));
    private static final String TOP = "raftkv-20250109-123045/";

    @TempDir
    Path directory;

    private Path archive;
    private Path hostile;
    private Path target;
    private List<Entry> entries;
    private Map<String, String> originalFiles;

    @BeforeEach
    void createValidArchive() throws IOException {
        BackupFixture node = new BackupFixture(directory.resolve("data"));
        node.writeLog(1, 60);
        node.writeSnapshot(20);
        archive = directory.resolve("honest.tar.gz");
        hostile = directory.resolve("hostile.tar.gz");
        target = directory.resolve("target");
        node.write(20, 50, archive);
        entries = TarBytes.read(archive);
        BackupFixture.extract(BackupFixture.verify(archive), target);
        originalFiles = BackupFixture.tree(target);
        run("rm", "-r", target.toString());
    }

    @Test
    void shouldAcceptTheSameEntriesWrittenByAnotherTar() throws IOException {
        requireRejectedOrIntact(entries);
        assertThat(BackupFixture.verify(hostile).last().index()).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../evil",
                "/tmp/evil",
                TOP + "../../evil",
                TOP + "snapshots/../evil",
                TOP + "snapshots//evil",
                TOP + "snapshots/./evil",
                TOP + "..\\evil",
                TOP + "ev\til",
                "..",
                TOP + "snapshots/snapshot-20/..",
            })
    void shouldRejectPathTraversal(String name) throws IOException {
        requireRefused(with(Entry.file(name, "evil".getBytes(StandardCharsets.UTF_8))));
        requireRefused(with(Entry.of(name, '5')));
        requireRefused(withLongName(name));
    }

    @ParameterizedTest
    @ValueSource(chars = {'1', '2', '3', '4', '6', '7', 'S', 'V', 'M', 'N', 'K', 'D', '?', '\1'})
    void shouldRefuseEverythingButFilesAndDirectories(char type) throws IOException {
        requireRefused(with(Entry.of(TOP + "snapshots/snapshot-20/link", type)));
    }

    @Test
    void shouldRejectDuplicateEntryNames() throws IOException {
        for (Entry entry : entries.stream().filter(entry -> entry.type() == '0').toList()) {
            requireRefused(with(entry));
        }
        requireRefused(with(Entry.of(TOP + "MANIFEST.json", '5')));
        requireRefused(with(Entry.file(TOP + "MANIFEST.json/evil", new byte[1])));
        requireRefused(with(Entry.file(TOP.substring(0, TOP.length() - 1), new byte[1])));
    }

    @Test
    void shouldRejectMissingOrExtraEntries() throws IOException {
        for (Entry missing :
                entries.stream().filter(entry -> entry.type() == '0').toList()) {
            List<Entry> changed = new ArrayList<>(entries);
            changed.remove(missing);
            if (missing.name().equals(TOP + "MANIFEST.json")) {
                // Without the manifest, this is a plain tar archive, which is verified with the snapshot's own
                // manifest.
                requireRejectedOrIntact(changed);
            } else {
                requireRefused(changed);
            }
        }
        requireRefused(with(Entry.file(TOP + "snapshots/snapshot-20/extra", new byte[1])));
        requireRefused(with(Entry.file("elsewhere/extra", new byte[1])));
    }

    @Test
    void shouldRejectManifestWithWrongPathsOrSizes() throws IOException {
        requireRefused(withManifest("000012.sst\",", "../../../../evil\","));
        requireRefused(withManifest("\"size_bytes\" : ", "\"size_bytes\" : 1"));
        requireRefused(withManifest("\"size_bytes\" : ", "\"size_bytes\" : -"));
        requireRefused(withManifest("\"format_version\" : 2", "\"format_version\" : 6"));
        requireRefused(withManifest("\"index\" : 50", "\"index\" : 51"));
        requireRefused(withManifest("\"last_stamp_millis\" : 1050", "\"last_stamp_millis\" : 1051"));
        requireRefused(withManifest("{", ""));
        requireRefused(withManifest("{", "[".repeat(5000) + "{"));
        requireRefused(withManifest("\"files\"", "\"filez\""));
        requireRefused(withManifest("\"follows\"", "\"followed\""));
    }

    /** The JSON parser reports each of these differently, and none of its messages would help an operator. */
    @ParameterizedTest
    @ValueSource(strings = {"\0\0\0\0\0", "\0x", "\uFFFF", "", "<html>"})
    void shouldReportManifestWithCorruptFirstBytes(String beginning) throws IOException {
        TarBytes.write(hostile, withManifest("{\n  \"format_version\"", beginning));

        assertThatThrownBy(() -> BackupFixture.verify(hostile))
                .hasMessage("backup " + hostile + ": its MANIFEST.json is corrupt");
    }

    /** The headers declare the sizes, so the archive can be rejected before anything is unpacked to memory or disk. */
    @Test
    void shouldRejectArchiveBombsImmediately() throws IOException {
        long huge = 1L << 40;
        requireRefused(with(new Entry(TOP + "snapshots/snapshot-20/bomb", '0', 077777777777L, new byte[0])));
        requireRefused(with(new Entry("././@LongLink", 'L', 077777777777L, new byte[0])));
        requireRefused(with(new Entry("pax", 'x', 077777777777L, new byte[0])));
        requireRefused(with(pax("path", "x".repeat(100_000))));
        requireRefused(with(pax("size", String.valueOf(huge))));
        requireRefused(with(pax("size", String.valueOf(huge)), Entry.file(TOP + "bomb", new byte[1])));
        requireRefused(with(pax("path", "../evil"), Entry.file(TOP + "short", new byte[1])));
        requireRefused(with(pax("size", "-1")));
        requireRefused(with(pax("GNU.sparse.realsize", String.valueOf(huge))));
        requireRefused(manyHeaders());
    }

    /** A reader that recurses over headers would run out of stack. */
    private List<Entry> manyHeaders() {
        List<Entry> changed = new ArrayList<>();
        byte[] name = "name\0".getBytes(StandardCharsets.US_ASCII);
        for (int count = 0; count < 20_000; count++) {
            changed.add(new Entry("././@LongLink", 'L', name.length, name));
        }
        changed.add(Entry.of("..", '5'));
        return changed;
    }

    /**
     * A small archive without a manifest may expand to 8 GiB. This file declares 1 TiB but ends after 1 MiB, so
     * reading its content would report a truncation instead of the limit.
     */
    @Test
    void shouldRefuseAPlainArchiveOfZerosWithoutReadingThemAll() throws IOException {
        TarBytes.write(hostile, List.of(pax("size", String.valueOf(1L << 40)), Entry.file("bomb", new byte[1 << 20])));

        assertThatThrownBy(() -> BackupFixture.verify(hostile)).hasMessageContaining("it unpacks to more than");
        requireRefused();
    }

    @Test
    void shouldRejectOrRestoreExactlyWhenBytesAreModifiedOrTruncated() throws IOException {
        System.out.println("hostile archives seed=" + SEED);
        Random random = new Random(SEED);
        byte[] original = Files.readAllBytes(archive);
        for (int count = 0; count < ARCHIVES; count++) {
            Files.write(hostile, ArchiveMutations.ofBytes(random, original));
            requireRejectedOrIntact();
        }
    }

    @Test
    void shouldRejectOrRestoreExactlyWhenEntriesAreModified() throws IOException {
        Random random = new Random(SEED + 1);
        for (int count = 0; count < ARCHIVES; count++) {
            requireRejectedOrIntact(ArchiveMutations.ofEntries(random, entries));
        }
    }

    private List<Entry> with(Entry... added) {
        List<Entry> changed = new ArrayList<>(entries);
        changed.addAll(List.of(added));
        return changed;
    }

    private List<Entry> withLongName(String name) {
        byte[] bytes = (name + "\0").getBytes(StandardCharsets.UTF_8);
        return with(new Entry("././@LongLink", 'L', bytes.length, bytes), Entry.file("short", new byte[1]));
    }

    private static Entry pax(String key, String value) {
        String record = " " + key + "=" + value + "\n";
        int length = record.length() + String.valueOf(record.length() + 2).length();
        byte[] bytes = (length + record).getBytes(StandardCharsets.UTF_8);
        return new Entry("pax", 'x', bytes.length, bytes);
    }

    private List<Entry> withManifest(String from, String to) {
        return entries.stream()
                .map(entry -> {
                    if (!entry.name().equals(TOP + "MANIFEST.json")) {
                        return entry;
                    }
                    String text = new String(entry.content(), StandardCharsets.UTF_8);
                    assertThat(text).contains(from);
                    return Entry.file(entry.name(), text.replace(from, to).getBytes(StandardCharsets.UTF_8));
                })
                .toList();
    }

    private void requireRefused(List<Entry> changed) throws IOException {
        TarBytes.write(hostile, changed);
        requireRefused();
    }

    private void requireRefused() throws IOException {
        assertThatThrownBy(() -> BackupFixture.verify(hostile)).isInstanceOf(BackupInvalidException.class);
        assertThatThrownBy(() -> BackupFixture.restore(hostile, target)).isInstanceOf(BackupInvalidException.class);
        requireNothingLeft();
    }

    private void requireRejectedOrIntact(List<Entry> changed) throws IOException {
        TarBytes.write(hostile, changed);
        requireRejectedOrIntact();
    }

    private void requireRejectedOrIntact() throws IOException {
        Map<String, String> extracted = null;
        String refusal = null;
        try {
            VerifiedBackup verified = BackupFixture.verify(hostile);
            BackupFixture.extract(verified, target);
            extracted = BackupFixture.tree(target);
            if (verified.manifest().isPresent()) {
                assertThat(extracted).isEqualTo(originalFiles);
            } else {
                // Without a manifest, the snapshot must be complete, but the log may be skipped with a warning.
                assertThat(originalFiles).containsAllEntriesOf(extracted);
                assertThat(extracted.keySet()).anyMatch(path -> path.startsWith("snapshots/snapshot-20/MANIFEST"));
            }
            run("rm", "-r", target.toString());
        } catch (BackupInvalidException e) {
            refusal = e.getMessage();
            assertThat(refusal).contains(hostile.toString());
        }
        requireNothingOutside();
        requireTheSameInOnePass(extracted, refusal);
    }

    /** A restore verifies while it extracts, and must produce the same files or the same error message. */
    private void requireTheSameInOnePass(Map<String, String> extracted, String refusal) throws IOException {
        try {
            BackupFixture.restore(hostile, target);
            assertThat(BackupFixture.tree(target)).isEqualTo(extracted);
            run("rm", "-r", target.toString());
        } catch (BackupInvalidException e) {
            assertThat(e).hasMessage(refusal);
        }
        requireNothingLeft();
    }

    private void requireNothingLeft() throws IOException {
        if (Files.exists(target)) {
            Files.delete(target); // Fails unless the directory is empty.
        }
        requireNothingOutside();
    }

    private void requireNothingOutside() throws IOException {
        try (var children = Files.list(directory)) {
            assertThat(children.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("data", "honest.tar.gz", "hostile.tar.gz");
        }
        assertThat(Path.of("/tmp/evil")).doesNotExist();
        assertThat(directory.resolveSibling("evil")).doesNotExist();
    }

    private static void run(String... command) throws IOException {
        try {
            assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
