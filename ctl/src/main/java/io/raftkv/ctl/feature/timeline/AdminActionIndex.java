package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.Outage;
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

/** Combines this user's commands, the operations' records and the audited requests into administrative actions. */
final class AdminActionIndex {
    /** The number of candidate actions to consider. This many rarely run concurrently. */
    private static final int OVERLAPPING_MAX = 16;

    /**
     * After a gap this long, the same ID denotes a different operation. Operation IDs are short, and different machines
     * choose them independently.
     */
    private static final Duration MAX_GAP = Duration.ofHours(1);

    private final List<AdminAction> all = new ArrayList<>();
    private final List<TimelineEntry> requestEntries = new ArrayList<>();
    private final Map<String, NavigableMap<Instant, AdminAction>> commandsByOperator = new HashMap<>();
    private final NavigableMap<Instant, AdminAction> backups = new TreeMap<>();
    private final NavigableMap<Instant, AdminAction> operations = new TreeMap<>();
    private final NavigableMap<Instant, AdminAction> disruptive = new TreeMap<>();
    private final Map<String, AdminAction> inProgress = new HashMap<>();
    private final Map<String, List<AdminAction>> recordsById = new HashMap<>();

    /** @param grouped whether to merge each request into the command or operation that it belongs to */
    AdminActionIndex(TimelineSources sources, boolean grouped) {
        sources.commands().forEach(command -> add(command, sources));
        List<AdminAction> commands = List.copyOf(operations.values());
        sources.operations().stream()
                .sorted(Comparator.comparingLong(
                        known -> known.operation().begun().atMillis()))
                .forEach(known -> add(known, commands));
        for (TimelineAuditEntry request : sources.requests()) {
            if (isInternal(request.entry(), grouped)) {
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
            } else if (grouped && isRefusedIncremental(request.entry())) {
                if (sources.backupGaps().stream().noneMatch(gap -> gap.explainsRefusalAt(request.time()))) {
                    requestEntries.add(refusedIncremental(request));
                }
            } else if (grouped && !AdminAction.isKeyHistory(request.entry())) {
                add(request.entry(), request.time());
            } else {
                all.add(AdminAction.of(request.entry(), request.time(), false));
            }
        }
        all.stream().filter(AdminAction::isDisruptive).forEach(action -> disruptive.put(action.since(), action));
    }

    private void add(CommandAuditEntry command, TimelineSources sources) {
        AdminAction action = AdminAction.of(command, sources.running().contains(command.id()));
        all.add(action);
        commandsByOperator
                .computeIfAbsent(
                        command.operator().user() + "@" + command.operator().host(), name -> new TreeMap<>())
                .put(action.since(), action);
        if (action.operation() != null) {
            operations.put(action.since(), action);
        }
        if (action.isBackup()) {
            backups.put(action.since(), action);
        }
    }

    /** Adds a record to the command that started the operation, or as an action of its own. */
    private void add(KnownOperation known, List<AdminAction> commands) {
        AdminAction recorded = AdminAction.of(known);
        List<AdminAction> concurrent = commands.stream()
                .filter(command -> command.covers(recorded.since()))
                .toList();
        Optional<AdminAction> starter = concurrent.stream()
                .filter(command -> known.id().equals(command.operation()))
                .findFirst()
                // A command that runs several operations records only the last ID.
                .or(() -> concurrent.stream()
                        .filter(command -> known.local()
                                && new RecordedOutcome(known).isCompleted()
                                && command.covers(recorded.until()))
                        .findFirst());
        if (starter.isEmpty()) {
            all.add(recorded);
            operations.put(recorded.since(), recorded);
        }
        starter.ifPresent(command -> command.addRecord(known));
        recordsById.computeIfAbsent(known.id(), id -> new ArrayList<>()).add(starter.orElse(recorded));
    }

    private void add(AuditEntry request, Instant time) {
        if (AdminAction.isAutomaticJoin(request)) {
            Optional<AdminAction> cause = latest(operations, time, action -> action.covers(time));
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
        Optional<AdminAction> recorded = recordsById.getOrDefault(request.operation(), List.of()).stream()
                .filter(action -> action.isNear(time, MAX_GAP))
                .findFirst();
        if (recorded.isPresent()) {
            recorded.get().continueWith(request, time);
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
        all.add(action);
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

    /** Returns whether a request is bookkeeping. An operation's progress is omitted even without grouping. */
    private static boolean isInternal(AuditEntry request, boolean grouped) {
        if (request.action().equals(AuditRow.BACKUP_POSITION)) {
            return grouped && request.code() == null;
        }
        // A package that waits for its turn to restart a node asks for the lease repeatedly.
        if (grouped
                && request.operator() == null
                && request.action().equals(AdminAction.ACQUIRE_LEASE)
                && ErrorCode.LEASE_HELD.name().equals(request.code())) {
            return true;
        }
        return !isDenied(request) && (grouped ? request.changesRecord("") : request.recordsProgress());
    }

    private static boolean isRefusedIncremental(AuditEntry request) {
        return ErrorCode.NO_CONTINUATION.name().equals(request.code()) && !AdminAction.isKeyHistory(request);
    }

    /** Another node may have supplied the log, so only the repository shows whether there is a gap. */
    private static TimelineEntry refusedIncremental(TimelineAuditEntry request) {
        return TimelineEntry.action(
                request.time(),
                TimelineSeverity.NOTICE,
                AdminAction.actor(request.entry())
                        + ": a node lacked the log for an incremental backup, as a new member does"
                        + " ('raftkvctl backup status' shows whether the recovery window has a gap)");
    }

    private static boolean isDenied(AuditEntry request) {
        return request.status() == 401 || request.status() == 403;
    }

    private static TimelineEntry denial(TimelineAuditEntry request) {
        AuditEntry entry = request.entry();
        String summary = AdminAction.actor(entry) + " was denied access (" + entry.code() + ")";
        return TimelineEntry.action(request.time(), TimelineSeverity.ROUTINE, summary)
                .append(": " + entry.action())
                .withAmount(1L + Objects.requireNonNullElse(entry.suppressed(), 0), Duration.ZERO);
    }

    /**
     * Returns the action that caused a leader change or a period without a leader. If a node failed at that point of the
     * action, the action is not considered the cause.
     */
    Optional<AdminAction> causeOf(Instant since, Instant until, List<Outage> outages) {
        return latest(disruptive, since, action -> action.covers(since) && action.covers(until))
                .filter(action -> outages.stream()
                        .noneMatch(outage -> outage.isNewFailure()
                                && outage.since().isAfter(action.since())
                                && outage.beganAround(since, until)));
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
                        && outage.departure()
                                .map(NodeEvent::time)
                                .map(action::covers)
                                .orElse(true)
                        && outage.operation().map(action::heldLeaseFor).orElse(true));
    }

    List<TimelineEntry> entries() {
        List<TimelineEntry> entries = new ArrayList<>(requestEntries);
        all.forEach(action -> entries.add(action.entry()));
        return entries;
    }
}
