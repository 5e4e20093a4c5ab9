package io.raftkv.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that text is decoded from every supported encoding, and that other input is rejected with a diagnosis. */
class TextFileReaderTest {
    private static final String TEXT = "city: Zürich\r\nsign: 😀\n";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadTextWithAByteOrderMark(String charset, @TempDir Path directory) throws IOException {
        Path file = directory.resolve("text");
        Files.write(file, ("\uFEFF" + TEXT).getBytes(Charset.forName(charset)));
        assertThat(TextFileReader.read(file)).isEqualTo(TEXT);
    }

    @Test
    void shouldReadOneCharacterAtATime() throws IOException {
        Reader reader = TextFileReader.reader("text", new ByteArrayInputStream(TEXT.getBytes(StandardCharsets.UTF_8)));
        StringBuilder read = new StringBuilder();
        for (int each = reader.read(); each >= 0; each = reader.read()) {
            read.append((char) each);
        }
        assertThat(read).hasToString(TEXT);
    }

    @Test
    void shouldReportLineWithWrongEncoding() {
        byte[] text = ("a: 1\r\nb: 2\r\n" + "filler: x\n".repeat(20_000) + "city: Zürich\n")
                .getBytes(Charset.forName("windows-1252"));
        assertThatThrownBy(() -> TextFileReader.decode("notes.yaml", text))
                .isInstanceOf(TextEncodingException.class)
                .hasMessage("notes.yaml: line 20003 is not UTF-8: save the file as uncompressed UTF-8 text");
    }

    @Test
    void shouldReportTruncatedLastCharacter() {
        byte[] whole = "Zürich, Genève €".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> TextFileReader.decode("notes", Arrays.copyOf(whole, whole.length - 1)))
                .hasMessageContaining("line 1 is not UTF-8");
    }

    @Test
    void shouldRejectBinaryInput() {
        assertThatThrownBy(() -> TextFileReader.decode("notes", "a\nb".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("notes: line 1 is not UTF-8");
        assertThatThrownBy(() -> TextFileReader.decode("notes.gz", new byte[] {0x1F, (byte) 0x8B, 8, 0}))
                .hasMessageContaining("notes.gz: line 1 is not UTF-8");
    }

    /** The file may hold a secret, which must not become another one. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldKeepInvisibleCharactersAfterTheByteOrderMark(String charset) throws IOException {
        String secret = "\uFEFFa\u200Bb\u00A0c\uFFFD";

        assertThat(TextFileReader.decode("secret", ("\uFEFF" + secret).getBytes(Charset.forName(charset))))
                .isEqualTo(secret);
    }

    @Test
    void shouldReadAnEmptyText() throws IOException {
        assertThat(TextFileReader.decode("empty", new byte[0])).isEmpty();
    }

    @Test
    void shouldLimitInputOfUnknownSize() throws IOException {
        assertThat(TextFileReader.bytes("stdin", new ByteArrayInputStream(new byte[10]), 10))
                .hasSize(10);
        assertThatThrownBy(() -> TextFileReader.bytes(Path.of("/dev/zero"), 10))
                .hasMessage("/dev/zero: it is larger than the limit of 10 bytes");
    }

    @Test
    void shouldReadIntoTheMiddleOfABuffer() throws IOException {
        Reader reader = TextFileReader.reader("text", new ByteArrayInputStream(new byte[] {'a', 'b'}));

        assertThat(reader.read(new char[8], 3, 5)).isEqualTo(2);
    }
}
