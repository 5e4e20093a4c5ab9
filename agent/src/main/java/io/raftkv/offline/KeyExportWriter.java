package io.raftkv.offline;

import io.raftkv.api.Json;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.statemachine.ClockRecord;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Writes a state's selected keys in key order, one JSON object per line, with the fields of {@code GET /keys}. */
final class KeyExportWriter {
    private record Line(
            String key,
            String keyEncoding,
            String value,
            String encoding,
            long revision,
            String flags,
            Long expiresInMs,
            String session,
            String holder) {}

    private KeyExportWriter() {}

    static void write(KeySpaceReader state, HistoryKeyFilter selection, Path file) throws IOException {
        long clockMillis = ClockRecord.millis(state.get(KeyNamespace.SYSTEM, ClockRecord.KEY));
        try (OutputFile export = OutputFile.open(file, OutputMode.PRIVATE_IF_NEW)) {
            OutputStream out = export.stream();
            for (KeyRange range : selection.inKeyOrder()) {
                state.scan(KeyNamespace.DATA, range, false, (key, value) -> {
                    try {
                        out.write(Json.bytes(line(key, value, clockMillis)));
                        out.write('\n');
                        return true;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
            export.commit();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Line line(Bytes key, StoredValue stored, long clockMillis) {
        PrintableBytes name = PrintableBytes.of(key);
        PrintableBytes value = PrintableBytes.of(stored.value());
        ExpiryKind expiry = stored.expiry() == null ? null : stored.expiry().kind();
        return new Line(
                name.data(),
                name.encoding(),
                value.data(),
                value.encoding(),
                stored.revision(),
                KeyFlags.format(stored.flags()),
                expiry == ExpiryKind.DEADLINE ? Math.max(0, stored.expiry().number() - clockMillis) : null,
                expiry == ExpiryKind.SESSION ? Long.toString(stored.holder()) : null,
                expiry == ExpiryKind.LOCK ? Long.toString(stored.holder()) : null);
    }
}
