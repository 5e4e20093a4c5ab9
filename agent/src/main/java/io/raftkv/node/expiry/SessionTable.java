package io.raftkv.node.expiry;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.limit.Client;
import io.raftkv.statemachine.SessionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks all sessions and their last renewal times. The times are meaningful only on the leader, and a new leader
 * resets them. Renewing a session and marking it due are mutually exclusive, so a renewal is never confirmed for a
 * session whose expiry may be in the log.
 */
final class SessionTable {
    private final ServiceClock clock;
    private final NavigableMap<Long, Row> rows = new TreeMap<>();

    private static final class Row {
        SessionRecord record;
        long renewedMillis;
        /** The last term in which the session was marked due. */
        long dueInTerm;
    }

    SessionTable(ServiceClock clock) {
        this.clock = clock;
    }

    /** @param record the session, or {@code null} if it was removed */
    synchronized void applied(long id, SessionRecord record) {
        if (record == null) {
            rows.remove(id);
            return;
        }
        Row row = rows.computeIfAbsent(id, unseen -> new Row());
        row.record = record;
        row.renewedMillis = clock.reading().millis();
    }

    synchronized void clear() {
        rows.clear();
    }

    /** Restarts every TTL, because the previous leader may have confirmed a renewal just before losing leadership. */
    synchronized void renewAll() {
        long now = clock.reading().millis();
        rows.values().forEach(row -> row.renewedMillis = now);
    }

    /** @return false if the session has ended, or this leader has decided to expire it */
    synchronized boolean renew(long id, long term) {
        Row row = rows.get(id);
        if (row == null || row.record.hasEnded() || row.dueInTerm >= term) {
            return false;
        }
        row.renewedMillis = Math.max(row.renewedMillis, clock.reading().millis());
        return true;
    }

    /**
     * Returns the first sessions that are due, or that have ended but still have keys. They can no longer be renewed in
     * this term.
     */
    synchronized List<Long> due(long term, long nowMillis, int limit) {
        List<Long> due = new ArrayList<>();
        for (Map.Entry<Long, Row> entry : rows.entrySet()) {
            Row row = entry.getValue();
            if (row.record.hasEnded()
                    || row.dueInTerm == term
                    || (row.record.ttlMillis() > 0 && row.renewedMillis + row.record.ttlMillis() <= nowMillis)) {
                row.dueInTerm = term;
                due.add(entry.getKey());
                if (due.size() == limit) {
                    break;
                }
            }
        }
        return due;
    }

    /** Returns the session, or empty if it has ended. */
    synchronized Optional<ActiveSession> find(long id) {
        return Optional.ofNullable(rows.get(id))
                .filter(row -> !row.record.hasEnded())
                .map(row -> session(id, row));
    }

    synchronized List<ActiveSession> list(long after, int limit, Predicate<ActiveSession> filter) {
        return rows.tailMap(after, false).entrySet().stream()
                .filter(entry -> !entry.getValue().record.hasEnded())
                .map(entry -> session(entry.getKey(), entry.getValue()))
                .filter(filter)
                .limit(limit)
                .toList();
    }

    synchronized int size() {
        return rows.size();
    }

    /** Returns the token with the most sessions. Sessions that were opened without credentials have no known owner. */
    synchronized ClientUsage topOwner() {
        return Client.heaviest(rows.values().stream()
                .map(row -> row.record.by().toUtf8())
                .collect(Collectors.groupingBy(
                        owner -> owner.isEmpty() ? Client.UNKNOWN : Client.ofToken(owner), Collectors.counting())));
    }

    private ActiveSession session(long id, Row row) {
        long ttl = row.record.ttlMillis();
        long remainingMillis = row.renewedMillis + ttl - clock.reading().millis();
        return new ActiveSession(
                id,
                row.record.name().toUtf8(),
                row.record.by().toUtf8(),
                ttl,
                Math.max(0, Math.min(ttl, remainingMillis)),
                row.record.options());
    }
}
