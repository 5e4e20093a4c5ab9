package io.raftkv.ctl.base.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.journal.JournalFile.JournalCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A truncated journal is read up to its last complete line. Corruption is reported, except in the last line, which can
 * be a torn write that raftkvctl never acted on.
 */
final class JournalDamageTest {
    private static final Path GOLDEN = Path.of("src/test/resources/testdata/operation-v1/9f2c.journal");

    @Test
    void shouldReadCompleteLinesOfJournalTruncatedAtAnyOffset() throws IOException {
        byte[] whole = Files.readAllBytes(GOLDEN);
        List<JournalRecord> all = JournalCodec.decode(GOLDEN, whole).records();
        for (int length = 0; length <= whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            int lines = (int) new String(cut, java.nio.charset.StandardCharsets.ISO_8859_1)
                    .chars()
                    .filter(c -> c == '\n')
                    .count();

            JournalCodec.Content content = JournalCodec.decode(GOLDEN, cut);

            assertThat(content.records()).as("cut at %d", length).isEqualTo(all.subList(0, lines));
            assertThat(JournalCodec.decode(GOLDEN, Arrays.copyOf(cut, length + 700))
                            .records())
                    .as("cut at %d, padded with zeros", length)
                    .isEqualTo(all.subList(0, lines));
        }
    }

    @Test
    void shouldReportLineOfAnyCorruptByteBeforeLastLine() throws IOException {
        byte[] whole = Files.readAllBytes(GOLDEN);
        int lastLine = lastLine(whole);
        for (int at = 0; at < lastLine - 1; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x11;
            int position = at;
            assertThatThrownBy(() -> JournalCodec.decode(GOLDEN, flipped))
                    .as("byte %d", at)
                    .isInstanceOf(JournalCorruptException.class)
                    .hasMessageContaining("is corrupt at line " + line(whole, position) + ", byte ");
        }
    }

    @Test
    void shouldIgnoreDamagedLastLine() throws IOException {
        byte[] whole = Files.readAllBytes(GOLDEN);
        int records = JournalCodec.decode(GOLDEN, whole).records().size();
        for (int at = lastLine(whole); at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x11;
            assertThat(JournalCodec.decode(GOLDEN, flipped).records()).hasSize(records - 1);
        }
    }

    @Test
    void shouldReportUnknownRecordType() {
        String json = "{\"type\":\"teleported\"}";
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(json.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        byte[] line =
                String.format("%08x %s%n", crc.getValue(), json).getBytes(java.nio.charset.StandardCharsets.UTF_8);

        assertThatThrownBy(() -> JournalCodec.decode(GOLDEN, line))
                .isInstanceOf(JournalCorruptException.class)
                .hasMessageContaining("teleported");
    }

    private static int lastLine(byte[] whole) {
        int at = whole.length - 1;
        while (whole[at - 1] != '\n') {
            at--;
        }
        return at;
    }

    private static int line(byte[] whole, int at) {
        int line = 1;
        for (int i = 0; i < at; i++) {
            line += whole[i] == '\n' ? 1 : 0;
        }
        return line;
    }
}
