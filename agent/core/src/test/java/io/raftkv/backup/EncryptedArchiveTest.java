package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.campaign.Campaign;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the backup encryption format of {@code agent/docs/formats/encryption.md}, which is a header followed by
 * separately authenticated frames. Every modification must be detected.
 */
@Tag("seeded")
final class EncryptedArchiveTest {
    private static final int PLAIN_FRAME_BYTES = EncryptionHeader.FRAME_BYTES;
    private static final int STORED_FRAME_BYTES = PLAIN_FRAME_BYTES + FrameCipher.TAG_BYTES;
    private static final int ROOT_UID = 0;
    private static final String GOLDEN_KEY =
            "raftkv-backup-key-1 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";

    @TempDir
    private Path directory;

    private BackupKey key;

    @BeforeEach
    void key() throws IOException {
        key = BackupKey.create(directory.resolve("key"));
    }

    private byte[] encrypt(byte[] plain) throws IOException {
        return encrypt(plain, key);
    }

    private static byte[] encrypt(byte[] plain, BackupKey with) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        EncryptingOutputStream output = new EncryptingOutputStream(target, with);
        output.write(plain);
        output.finish();
        return target.toByteArray();
    }

    private byte[] decrypt(byte[] stored) throws IOException {
        Path name = directory.resolve("archive");
        byte[] start = Arrays.copyOf(stored, Math.min(stored.length, EncryptionHeader.SIZE_BYTES));
        if (!EncryptionHeader.hasMagic(start)) {
            throw new BackupInvalidException(name, "no encrypted archive");
        }
        EncryptionHeader header = EncryptionHeader.decode(name, start);
        return DecryptingInputStream.open(name, new ByteArrayInputStream(stored), header, Optional.of(key))
                .readAllBytes();
    }

    private static byte[] random(long seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private void assertRefused(byte[] stored, String description) {
        assertThatThrownBy(() -> decrypt(stored)).as(description).isInstanceOf(IOException.class);
    }

    private void assertRefused(byte[] stored, String description, String reason) {
        assertThatThrownBy(() -> decrypt(stored)).as(description).hasMessageContaining(reason);
    }

    @Test
    void shouldRoundTripStreamsOfAnySize() {
        Campaign.of("encrypted streams", 60, 2000).forEachSeed(seed -> {
            Random random = new Random(seed);
            int around = PLAIN_FRAME_BYTES * random.nextInt(4);
            int size = Math.max(0, around + random.nextInt(5) - 2);
            byte[] plain = random(seed, size);

            byte[] stored = encrypt(plain);

            assertThat(decrypt(stored)).isEqualTo(plain);
            int frames = Math.max(1, (size + PLAIN_FRAME_BYTES - 1) / PLAIN_FRAME_BYTES);
            assertThat(stored).hasSize(EncryptionHeader.SIZE_BYTES + size + frames * FrameCipher.TAG_BYTES);
        });
    }

    @Test
    void shouldDetectEveryFlippedByteInSmallStream() throws IOException {
        byte[] stored = encrypt(random(1, 700));

        for (int at = 0; at < stored.length; at++) {
            byte[] flipped = stored.clone();
            flipped[at] ^= (byte) (1 << at % 8);
            assertRefused(flipped, "byte " + at);
        }
    }

    @Test
    void shouldDetectEveryTruncationOfSmallStream() throws IOException {
        byte[] stored = encrypt(random(1, 700));

        for (int length = 0; length < stored.length; length++) {
            assertRefused(Arrays.copyOf(stored, length), "cut after " + length);
        }
    }

    @Test
    void shouldDetectTruncationAtEachFrameBoundary() throws IOException {
        byte[] stored = encrypt(random(2, 4 * PLAIN_FRAME_BYTES + 100));

        for (int frames = 1; frames <= 4; frames++) {
            int length = EncryptionHeader.SIZE_BYTES + frames * STORED_FRAME_BYTES;
            assertRefused(
                    Arrays.copyOf(stored, length),
                    frames + " frames",
                    "frame " + (frames - 1) + " should not be the last");
        }
        assertRefused(Arrays.copyOf(stored, EncryptionHeader.SIZE_BYTES), "no frame", "before its last frame");
    }

    @Test
    void shouldDetectTrailingData() throws IOException {
        byte[] full = encrypt(random(3, 2 * PLAIN_FRAME_BYTES));
        assertRefused(Arrays.copyOf(full, full.length + 1), "one byte", "frame 1 should be the last one");
        byte[] small = encrypt(random(3, 100));
        for (int more : new int[] {1, 16, 100, STORED_FRAME_BYTES}) {
            assertRefused(Arrays.copyOf(small, small.length + more), more + " bytes");
        }
    }

    @Test
    void shouldDetectReorderedRepeatedMissingOrForeignFrames() throws IOException {
        byte[] stored = encrypt(random(4, 5 * PLAIN_FRAME_BYTES));
        byte[] other = encrypt(random(5, 5 * PLAIN_FRAME_BYTES));
        for (int one = 0; one < 5; one++) {
            for (int two = 0; two < 5; two++) {
                if (one != two) {
                    assertRefused(withFrame(stored, one, stored, two), "frame " + two + " in place of " + one);
                }
            }
            assertRefused(withFrame(stored, one, other, one), "frame " + one + " of another archive");
            assertRefused(withoutFrame(stored, one), "without frame " + one);
        }
        byte[] swapped = withFrame(withFrame(stored, 1, stored, 2), 2, stored, 1);
        assertRefused(swapped, "swapped", "frame 1 is corrupt");
    }

    private static byte[] withFrame(byte[] stored, int at, byte[] from, int frame) {
        byte[] changed = stored.clone();
        System.arraycopy(
                from,
                EncryptionHeader.SIZE_BYTES + frame * STORED_FRAME_BYTES,
                changed,
                EncryptionHeader.SIZE_BYTES + at * STORED_FRAME_BYTES,
                STORED_FRAME_BYTES);
        return changed;
    }

    private static byte[] withoutFrame(byte[] stored, int frame) {
        int at = EncryptionHeader.SIZE_BYTES + frame * STORED_FRAME_BYTES;
        byte[] changed = Arrays.copyOf(stored, stored.length - STORED_FRAME_BYTES);
        System.arraycopy(stored, at + STORED_FRAME_BYTES, changed, at, stored.length - at - STORED_FRAME_BYTES);
        return changed;
    }

    @Test
    void shouldReturnNoDataFromUnauthenticatedFrame() throws IOException {
        byte[] stored = encrypt(random(6, PLAIN_FRAME_BYTES + 10));
        stored[stored.length - 1] ^= 1;
        EncryptionHeader header =
                EncryptionHeader.decode(directory, Arrays.copyOf(stored, EncryptionHeader.SIZE_BYTES));
        try (var input =
                DecryptingInputStream.open(directory, new ByteArrayInputStream(stored), header, Optional.of(key))) {
            assertThat(input.readNBytes(PLAIN_FRAME_BYTES))
                    .isEqualTo(Arrays.copyOf(random(6, PLAIN_FRAME_BYTES + 10), PLAIN_FRAME_BYTES));
            assertThatThrownBy(input::read).hasMessageContaining("frame 1");
            assertThatThrownBy(input::available).as("it stays failed").hasMessageContaining("frame 1");
        }
    }

    @Test
    void shouldDistinguishWrongKeyFromCorruption() throws IOException {
        byte[] stored = encrypt(random(7, 10), BackupKey.create(directory.resolve("other")));

        assertThatThrownBy(() -> decrypt(stored))
                .isInstanceOf(BackupKeyException.class)
                .hasMessageContaining("the key file contains key " + key.id());
    }

    @Test
    void shouldRejectKeyFileReadableByOthersAndNeverOverwriteKeyFile() throws IOException {
        Path file = directory.resolve("key");
        assertThat(BackupKey.read(file).id()).isEqualTo(key.id());
        assertThatThrownBy(() -> BackupKey.create(file)).isInstanceOf(FileAlreadyExistsException.class);
        for (String mode : new String[] {"rw----r--", "rw-rw----", "rw-----w-"}) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
            assertThatThrownBy(() -> BackupKey.read(file)).as(mode).isInstanceOf(BackupKeyException.class);
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
        assertThat(BackupKey.read(file).toString()).isEqualTo("key " + key.id());
    }

    @Test
    void shouldAcceptAGroupReadableKeyFileOnlyIfRootOwnsIt() {
        Set<PosixFilePermission> mountedSecret = PosixFilePermissions.fromString("r--r-----");

        assertThat(BackupKey.isExposed(mountedSecret, ROOT_UID)).isFalse();
        assertThat(BackupKey.isExposed(mountedSecret, 1000)).isTrue();
        assertThat(BackupKey.isExposed(PosixFilePermissions.fromString("r--r--r--"), ROOT_UID))
                .isTrue();
    }

    /** The only remaining copy of a key may be on paper. */
    @Test
    void shouldReadManuallyRetypedKey() throws IOException {
        Path file = directory.resolve("key");
        String digits = Files.readString(file).strip().replaceAll("(?s).* ", "");
        String inFours = digits.replaceAll("....", "$0 ");
        for (String typed : List.of(
                "RAFTKV-BACKUP-KEY-1 " + digits.toUpperCase(Locale.ROOT),
                "raftkv-backup-key-1  " + digits,
                "raftkv-backup-key-1\r\n" + inFours.substring(0, 40) + "\r\n" + inFours.substring(40),
                "\"raftkv-backup-key-1 " + digits + "\"",
                "\ufeffraftkv-backup-key-1 " + digits)) {
            Files.writeString(file, typed);
            assertThat(BackupKey.read(file).id()).as(typed).isEqualTo(key.id());
        }

        Files.writeString(file, "raftkv-backup-key-1 " + digits.substring(1));
        assertThatThrownBy(() -> BackupKey.read(file))
                .isInstanceOf(BackupKeyException.class)
                .hasMessageEndingWith("64 hexadecimal digits (0-9, a-f), but has 63 letters and digits there");
    }

    /**
     * The golden file was created by an independent implementation that was written from the format's documentation.
     */
    @Test
    void shouldReadTheGoldenFile() throws IOException {
        Path file = directory.resolve("golden-key");
        Files.writeString(file, GOLDEN_KEY);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        key = BackupKey.read(file);
        byte[] plain = "RaftKV backup, encrypted, format version 1\n".getBytes(java.nio.charset.StandardCharsets.UTF_8);
        byte[] golden;
        try (var resource = getClass().getResourceAsStream("/testdata/encryption-v1/archive.hex")) {
            golden = HexFormat.of()
                    .parseHex(new String(resource.readAllBytes(), java.nio.charset.StandardCharsets.US_ASCII).strip());
        }

        assertThat(decrypt(golden)).isEqualTo(plain);

        ByteArrayOutputStream again = new ByteArrayOutputStream();
        byte[] salt = HexFormat.of().parseHex("f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff");
        EncryptingOutputStream output = new EncryptingOutputStream(again, key, salt);
        output.write(plain);
        output.finish();
        assertThat(again.toByteArray()).isEqualTo(golden);
    }
}
