package io.raftkv.ctl.service.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.audit.AuditReader;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.ctl.base.context.StateDirectoryLocator;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The current user's audit log on this machine, stored in {@code $XDG_STATE_HOME/raftkvctl/audit/}. */
public record UserAuditLog(RotatingAuditWriter files) {
    private static final long SIZE_BYTES_MAX = 1 << 20;
    private static final int FILES_MAX = 20;

    public static UserAuditLog of(Map<String, String> environment) {
        return new UserAuditLog(new RotatingAuditWriter(
                StateDirectoryLocator.of(environment).resolve("audit"), SIZE_BYTES_MAX, FILES_MAX));
    }

    void append(CommandAuditEntry entry) throws IOException {
        files.append(Json.text(entry));
    }

    /** Returns the entries at or after {@code since}, newest first. Malformed lines are skipped. */
    public List<CommandAuditEntry> since(Instant since) throws IOException {
        List<CommandAuditEntry> entries = new ArrayList<>();
        AuditReader.newestFirst(files, line -> {
            try {
                CommandAuditEntry entry = Json.mapper().readValue(line, CommandAuditEntry.class);
                if (!Instant.parse(entry.time()).isBefore(since)) {
                    entries.add(entry);
                }
            } catch (JsonProcessingException | DateTimeException | NullPointerException malformed) {
                // The line is skipped.
            }
            return true;
        });
        return entries;
    }
}
