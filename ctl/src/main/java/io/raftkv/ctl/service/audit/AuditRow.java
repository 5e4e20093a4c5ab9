package io.raftkv.ctl.service.audit;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.access.AuditEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An event from either the local audit log or a node's audit log.
 *
 * @param source a node ID, or {@code local}
 * @param what the command or route
 * @param result {@code ok}, an error code, {@code exit 9} or {@code not ended}
 * @param succeeded whether the action succeeded, or {@code null} if unknown
 */
public record AuditRow(
        String time,
        String source,
        String who,
        String from,
        String what,
        String target,
        String result,
        Boolean succeeded,
        @JsonProperty("duration_ms") Double durationMillis,
        String operation,
        Long lease,
        String requestId,
        Integer suppressed) {
    public static final String LOCAL = "local";
    /** The operation with which {@code kv history} labels its download of a node's WAL. */
    public static final String KEY_HISTORY_OPERATION = "kv-history";
    /** The request with which a continuous backup reports its progress. */
    public static final String BACKUP_POSITION = "PUT /admin/backup/position";

    private static final int FIRST_ERROR_STATUS = 400;

    static AuditRow of(AuditEntry entry) {
        boolean ok = entry.status() < FIRST_ERROR_STATUS;
        String code = entry.code() == null ? "HTTP " + entry.status() : entry.code();
        String who = entry.operator() == null ? entry.principal() : entry.principal() + " (" + entry.operator() + ")";
        String from =
                entry.forwardedBy() == null ? entry.address() : entry.forwardedFor() + " via " + entry.forwardedBy();
        String target = entry.target() == null
                ? null
                : entry.target().entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(" "));
        return new AuditRow(
                entry.time(),
                entry.node(),
                who,
                from,
                entry.action(),
                target,
                ok ? "ok" : code,
                ok,
                entry.durationMillis(),
                entry.operation(),
                entry.lease(),
                entry.requestId(),
                entry.suppressed());
    }

    static AuditRow of(CommandAuditEntry entry) {
        boolean finished = entry.exitCode() != null;
        String user = entry.operator().sudoUser() == null
                ? entry.operator().user()
                : entry.operator().user() + " (sudo by " + entry.operator().sudoUser() + ")";
        String host = entry.operator().from() == null
                ? entry.operator().host()
                : entry.operator().host() + " from " + entry.operator().from();
        return new AuditRow(
                entry.time(),
                LOCAL,
                user,
                host,
                String.join(" ", entry.argv()),
                entry.context(),
                !finished ? "not ended" : entry.exitCode() == 0 ? "ok" : "exit " + entry.exitCode(),
                finished ? Boolean.valueOf(entry.exitCode() == 0) : null,
                entry.durationMillis() == null ? null : Double.valueOf(entry.durationMillis()),
                entry.operation(),
                null,
                null,
                null);
    }

    public static List<AuditRow> ofCommands(List<CommandAuditEntry> entries) {
        return deduplicateCommands(entries).stream().map(AuditRow::of).toList();
    }

    /** Returns one entry per command: its completion entry, or its start entry if it is still running or was killed. */
    public static List<CommandAuditEntry> deduplicateCommands(List<CommandAuditEntry> entries) {
        Set<String> finished = entries.stream()
                .filter(entry -> entry.exitCode() != null)
                .map(CommandAuditEntry::id)
                .collect(Collectors.toCollection(HashSet::new));
        return entries.stream()
                .filter(entry -> entry.exitCode() != null || !finished.contains(entry.id()))
                .toList();
    }

    public static List<AuditRow> ofAgents(List<AuditEntry> entries) {
        return deduplicateRequests(entries).stream().map(AuditRow::of).toList();
    }

    /** Returns one entry per request, preferring the leader's entry for a forwarded request. */
    public static List<AuditEntry> deduplicateRequests(List<AuditEntry> entries) {
        Set<String> executed = entries.stream()
                .filter(entry -> entry.forwarded() == null && entry.requestId() != null)
                .map(AuditEntry::requestId)
                .collect(Collectors.toCollection(HashSet::new));
        return entries.stream()
                .filter(entry -> entry.forwarded() == null || !executed.contains(entry.requestId()))
                .toList();
    }

    /** Merges the rows, newest first. */
    public static List<AuditRow> merge(List<AuditRow> first, List<AuditRow> second) {
        List<AuditRow> rows = new ArrayList<>(first);
        rows.addAll(second);
        rows.sort(Comparator.comparing((AuditRow row) -> Instant.parse(row.time()))
                .reversed());
        return rows;
    }
}
