package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.ClockRecord;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyExportWriterTest {
    @Test
    void shouldExportTheSelectedKeysInOrderWithTheirAttributes(@TempDir Path directory) throws IOException {
        ChangeSet keys = new ChangeSet();
        keys.put(KeyNamespace.SYSTEM, ClockRecord.KEY, ClockRecord.of(1_000));
        keys.put(KeyNamespace.DATA, Bytes.utf8("a/ttl"), value(ExpiryKind.DEADLINE));
        keys.put(KeyNamespace.DATA, Bytes.utf8("b"), value(ExpiryKind.SESSION));
        keys.put(KeyNamespace.DATA, Bytes.utf8("b/unselected"), value(ExpiryKind.SESSION));
        keys.put(KeyNamespace.DATA, Bytes.utf8("c"), value(ExpiryKind.LOCK));
        Path file = directory.resolve("keys");
        try (MetadataKeySpace state = new MetadataKeySpace(Optional.empty())) {
            state.commit(keys, StateHeader.EMPTY);
            KeyExportWriter.write(
                    state,
                    HistoryKeyFilter.of(
                            List.of(Bytes.utf8("c"), Bytes.utf8("b")), List.of(KeyRange.prefix(Bytes.utf8("a/")))),
                    file);
        }

        String common = ",key_encoding:utf8,value:/w==,encoding:base64,revision:7,flags:18446744073709551615,";
        assertThat(Files.readString(file).replace("\"", "").lines())
                .containsExactly(
                        "{key:a/ttl" + common + "expires_in_ms:8000}",
                        "{key:b" + common + "session:9000}",
                        "{key:c" + common + "holder:9000}");
    }

    /**
     * Returns the byte 0xFF at revision 7, with all flag bits set. The number 9,000 is a session ID or a deadline,
     * which is 8,000 ms after the test's clock.
     */
    private static StoredValue value(ExpiryKind kind) {
        return new StoredValue(7, Bytes.wrap(new byte[] {-1}), new KeyExpiry(kind, 9_000), 7, -1, 0);
    }
}
