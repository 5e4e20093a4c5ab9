package io.raftkv.ctl.feature.kv.history;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyState;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * The keys in a file from {@code offline history --export}. Lookups in key order read the file once. Each lookup
 * invalidates the previous cursor.
 */
final class ExportedKeyState implements KeyState, Closeable {
    private final Path file;
    private BufferedReader lines;
    private Optional<KeyRecord> next = Optional.empty();
    private Optional<KeyRecord> previous = Optional.empty();

    ExportedKeyState(Path file) {
        this.file = file;
    }

    @Override
    public KeyCursor list(String prefix) {
        Bytes start = Bytes.utf8(prefix);
        seek(start.unsafeArray());
        return () -> next.filter(record -> Bytes.wrap(record.key()).startsWith(start))
                        .isPresent()
                ? advance()
                : Optional.empty();
    }

    @Override
    public Optional<KeyRecord> get(byte[] key) {
        seek(key);
        return next.filter(record -> Arrays.equals(record.key(), key));
    }

    private void seek(byte[] key) {
        if (lines == null
                || previous.isPresent() && Arrays.compareUnsigned(previous.get().key(), key) >= 0) {
            try {
                close();
                lines = Files.newBufferedReader(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            next = Optional.empty();
            advance();
        }
        while (next.isPresent() && Arrays.compareUnsigned(next.get().key(), key) < 0) {
            advance();
        }
    }

    private Optional<KeyRecord> advance() {
        previous = next;
        try {
            String line = lines.readLine();
            next = line == null ? Optional.empty() : Optional.of(KeyRecord.parse(KeyEvent.READER.readTree(line)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return previous;
    }

    @Override
    public void close() throws IOException {
        if (lines != null) {
            lines.close();
        }
    }
}
