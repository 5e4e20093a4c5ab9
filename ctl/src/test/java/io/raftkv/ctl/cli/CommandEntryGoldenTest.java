package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that version 1 of raftkvctl's local audit log is still read and written byte for byte. */
final class CommandEntryGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/testdata/audit-v1/audit.log");

    @Test
    void shouldRoundTripVersionOneEntries() throws IOException {
        List<CommandAuditEntry> entries = new ArrayList<>();
        for (String line : Files.readAllLines(GOLDEN)) {
            CommandAuditEntry entry = Json.mapper().readValue(line, CommandAuditEntry.class);
            entries.add(entry);
            assertThat(Json.text(entry)).isEqualTo(line);
        }

        assertThat(AuditRow.ofCommands(entries))
                .extracting(AuditRow::who, AuditRow::what, AuditRow::result)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("root (sudo by eva)", "remove node3 --yes", "exit 9"),
                        org.assertj.core.groups.Tuple.tuple("eva", "kv put greeting ***", "not ended"));
    }
}
