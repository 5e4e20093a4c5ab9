package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reconstructs administrative actions from this user's commands and the requests in the nodes' audit logs. */
final class AdminActionIndex {
    /** The number of candidate actions to consider. This many rarely run concurrently. */
    private static final int OVERLAPPING_MAX = 16;

    /**
     * After a gap this long, the same ID denotes a different operation. Operation IDs are short, and different machines
     * choose them independently.
     */
    private static final Duration MAX_GAP = Duration.ofHours(1);

    /**
     * The longest expected delay between a command's audit entry and its first journal record, which is written after
     * the plan is confirmed.
     */
    private static final Duration CONFIRMATION_MAX = Duration.ofMinutes(10);

    private final List<AdminAction> all = new ArrayList<>();
    private final List<TimelineEntry> requestEntries = new ArrayList<>();
    private final Map<String, NavigableMap<Instant, AdminAction>> commandsByOperator = new HashMap<>();
    private final NavigableMap<Instant, AdminAction> backups = new TreeMap<>();
    private final NavigableMap<Instant, AdminAction> localOperations = new TreeMap<>();
    private final NavigableMap<Instant, AdminAction> disruptive = new TreeMap<>();
    private final Map<String, AdminAction> inProgress = new HashMap<>();
    private final Map<String, AdminAction> lastOperationByActor = new HashMap<>();

    /** @param grouped whether to merge each request into the command or operation that it belongs to */
    AdminActionIndex(TimelineSources sources, boolean grouped) {
        sources.commands().forEach(command -> add(command, sources));
        for (TimelineAuditEntry request : sources.requests()) {
            if (grouped
                    && request.entry().action().equals(AuditRow.BACKUP_POSITION)
                    && request.entry().code() == null) {
                continue;
            }
            Optional<AuditSummary> summary = AuditSummary.of(request.entry());
            if (summary.isPresent()) {
                summary.filter(totals -> totals.changes() == 0)
                        .map(totals -> totals.withoutClockOffset(
                                sources.clockAhead(request.entry().node())))
                        .ifPresent(totals -> requestEntries.add(AdminAction.repeated(request.entry(), totals)));
            } else if (isDenied(request.entry())) {
                requestEntries.add(denial(request));
            } else if (grouped && !AdminAction.isKeyHistory(request.entry())) {
                add(request.entry(), request.time());
            } else {
                all.add(AdminAction.of(request.entry(), request.time(), false));
            }
        }
        all.stream().filter(AdminAction::isDisruptive).forEach(action -> disruptive.put(action.since(), action));
    }

    private void add(CommandAuditEntry command, TimelineSources sources) {
        AdminAction action = AdminAction.of(
                command,
                command.exitCode() == null ? journal(command, sources.operations()) : Optional.empty(),
                sources.running().contains(command.id()));
        all.add(action);
        commandsByOperator
                .computeIfAbsent(
                        command.operator().user() + "@" + command.operator().host(), name -> new TreeMap<>())
                .put(action.since(), action);
        if (action.operation() != null) {
            localOperations.put(action.since(), action);
        }
        if (action.isBackup()) {
            backups.put(action.since(), action);
        }
    }

    /**
     * Finds the journal of an unfinished command. The command has not recorded its operation ID yet, so the user's next
     * operation is assumed.
     */
    static Optional<StoredOperation> journal(CommandAuditEntry command, List<StoredOperation> journals) {
        if (command.argv().indexOf("backup") == 0) {
            // Backup commands run no operations, and a continuous backup never finishes.
            return Optional.empty();
        }
        long begun = Instant.parse(command.time()).toEpochMilli();
        return journals.stream()
                .filter(stored ->
                        begunMillis(stored) >= begun && begunMillis(stored) - begun < CONFIRMATION_MAX.toMillis())
                .min(Comparator.comparing(AdminActionIndex::begunMillis));
    }

    private static long begunMillis(StoredOperation stored) {
        return stored.operation()
                .map(Operation::begun)
                .map(begun -> begun.atMillis())
                .orElse(0L);
    }

    private void add(AuditEntry request, Instant time) {
        if (AdminAction.isAutomaticJoin(request)) {
            Optional<AdminAction> cause = latest(localOperations, time, action -> action.covers(time));
            if (cause.isPresent()) {
                cause.get().addJoinedNode(request.target().get("node_id"));
                return;
            }
        }
        NavigableMap<Instant, AdminAction> commands =
                request.action().equals(AdminAction.BACKUP) && request.operator() == null
                        ? backups
                        : commandsOf(request.operator());
        // A login sends no operator, but uses the operator's name as the principal.
        String caller = request.operator() != null ? request.operator() : request.principal();
        Optional<AdminAction> command = latest(
                        commands,
                        time,
                        action -> action.covers(time) && Objects.equals(action.operation(), request.operation()))
                // A command that runs several operations records only the last ID.
                .or(() ->
                        latest(commandsOf(caller), time, action -> action.covers(time) && action.operation() != null));
        if (command.isPresent()) {
            command.get().include(request);
            return;
        }
        boolean acquiresLease = request.action().equals(AdminAction.ACQUIRE_LEASE);
        String correlationKey =
                request.operation() != null ? request.operation() : "lease of " + AdminAction.actor(request);
        AdminAction action = inProgress.get(correlationKey);
        boolean belongs = request.operation() != null || (request.lease() != null && !acquiresLease);
        if (action != null && belongs && time.isBefore(action.until().plus(MAX_GAP))) {
            action.continueWith(request, time);
            return;
        }
        action = AdminAction.of(request, time, true);
        AdminAction previous = lastOperationByActor.get(AdminAction.actor(request));
        if (previous != null && previous.tryAddRound(action)) {
            action = previous;
            action.continueWith(request, time);
        } else {
            all.add(action);
        }
        if (request.operation() != null) {
            lastOperationByActor.put(AdminAction.actor(request), action);
        }
        if (acquiresLease || belongs) {
            inProgress.put(correlationKey, action);
        }
    }

    private NavigableMap<Instant, AdminAction> commandsOf(String operator) {
        return commandsByOperator.getOrDefault(operator, new TreeMap<>());
    }

    private static Optional<AdminAction> latest(
            NavigableMap<Instant, AdminAction> actions, Instant time, Predicate<AdminAction> filter) {
        List<AdminAction> candidates = new ArrayList<>();
        for (AdminAction action : actions.headMap(time, true).descendingMap().values()) {
            if (candidates.size() == OVERLAPPING_MAX) {
                break;
            }
            candidates.add(action);
        }
        // Finally, consider an action that appears to start slightly later because of clock skew.
        Optional.ofNullable(actions.higherEntry(time)).ifPresent(next -> candidates.add(next.getValue()));
        return candidates.stream().filter(filter).findFirst();
    }

    private static boolean isDenied(AuditEntry request) {
        return request.status() == 401 || request.status() == 403;
    }

    private static TimelineEntry denial(TimelineAuditEntry request) {
        AuditEntry entry = request.entry();
        String summary = AdminAction.actor(entry) + " was denied access (" + entry.code() + ")";
        return TimelineEntry.at(request.time(), TimelineCategory.ACTION, TimelineSeverity.ROUTINE, null, summary)
                .append(": " + entry.action())
                .withAmount(1L + Objects.requireNonNullElse(entry.suppressed(), 0), Duration.ZERO);
    }

    /** Returns the action that restarted nodes or transferred leadership throughout the given period, if any. */
    Optional<AdminAction> disruptive(Instant since, Instant until) {
        return latest(disruptive, since, action -> action.covers(since) && action.covers(until));
    }

    /** Returns the action that a planned outage was part of. The times decide only if the node recorded no operation. */
    Optional<AdminAction> causeOf(Outage outage) {
        if (!outage.isGraceful()) {
            return Optional.empty();
        }
        return latest(
                disruptive,
                outage.since(),
                action -> action.covers(outage.since())
                        && action.covers(outage.until())
                        && outage.departure().map(action::covers).orElse(true)
                        && outage.operation().map(action::heldLeaseFor).orElse(true));
    }

    List<TimelineEntry> entries() {
        List<TimelineEntry> entries = new ArrayList<>(requestEntries);
        all.forEach(action -> entries.add(action.entry()));
        return entries;
    }
}
