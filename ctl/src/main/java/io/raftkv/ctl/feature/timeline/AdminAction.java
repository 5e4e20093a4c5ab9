package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.history.LeadershipChange;
import io.raftkv.ctl.service.history.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** An administrative action, together with the requests, restarts and leadership transfers that it involved. */
final class AdminAction {
    static final String ACQUIRE_LEASE = "POST /admin/lease";
    static final String RELEASE_LEASE = "DELETE /admin/lease";
    static final String BACKUP = "GET /admin/backup";

    private static final String TRANSFER = "POST /cluster/transfer";
    private static final String DRAIN = "POST /admin/drain";
    private static final String JOIN = "POST /cluster/join";
    private static final String REMOVE = "POST /cluster/remove";

    /** Allows for the delay between a response and the event that it caused, and for residual clock skew. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    private static final int FIRST_ERROR_STATUS = 400;

    /** Commands and requests that typically run on a schedule. */
    private static final Set<String> ROUTINE =
            Set.of("backup", "snapshot", BACKUP, AuditRow.BACKUP_POSITION, "POST /admin/snapshot");

    private static final Map<String, String> REQUESTS = Map.ofEntries(
            Map.entry(BACKUP, "backup"),
            Map.entry("POST /admin/snapshot", "snapshot"),
            Map.entry("POST /admin/compact", "compact"),
            Map.entry("PUT /admin/consul", "consul enable"),
            Map.entry("PUT /admin/revisions", "revisions enable"),
            Map.entry(TRANSFER, "leader transfer"),
            Map.entry(DRAIN, "drain"),
            Map.entry("POST /admin/undrain", "undrain"),
            Map.entry(JOIN, "join"),
            Map.entry(REMOVE, "remove"),
            Map.entry("POST /cluster/promote", "promote"),
            Map.entry("POST /admin/tokens", "token create"),
            Map.entry("PUT /admin/tokens", "token rotate"),
            Map.entry("DELETE /admin/tokens", "token revoke"),
            Map.entry(AuditRow.BACKUP_POSITION, "report the backup position"),
            Map.entry("PUT /admin/records", "update the record"),
            Map.entry("DELETE /admin/records", "delete the record"),
            Map.entry("PUT /admin/log-level", "log level"),
            Map.entry(ACQUIRE_LEASE, "acquire the lease"),
            Map.entry("PUT /admin/lease", "renew the lease"),
            Map.entry(RELEASE_LEASE, "release the lease"));

    private final Instant since;
    private String actor;
    private final String name;
    private final String description;
    private final String operation;
    /** The IDs of all operations, because some commands run one operation per round of restarts. */
    private final Set<String> operations = new LinkedHashSet<>();

    private final boolean routine;
    private final List<Outage> restarts = new ArrayList<>();
    private final Set<String> otherActors = new LinkedHashSet<>();
    private final Set<String> leasePurposes = new HashSet<>();
    private final Set<String> stoppedNodes = new LinkedHashSet<>();
    private final Set<String> joinedNodes = new LinkedHashSet<>();
    private Instant until;
    private boolean isDisruptive;

    /** The last node that this action made the leader, or {@code null}. */
    private String newLeader;
    /** The outcome of the operation that this action started, or {@code null} if there is no record. */
    private RecordedOutcome outcome;
    /** Whether this action is an operation that is known only from its requests, which do not show an outcome. */
    private boolean lacksRecord;

    /** How the command or the last request ended, or {@code null} if it succeeded. */
    private String caveat;
    /** Whether {@link #caveat} describes a normal state, such as a planned pause. */
    private boolean expected;

    private AdminAction(
            Instant since, String actor, String name, String description, String operation, boolean routine) {
        this.since = since;
        this.until = since;
        this.actor = actor;
        this.name = name;
        this.description = description;
        this.operation = operation;
        this.routine = routine;
        this.isDisruptive = operation != null;
    }

    /**
     * Creates an action from one of this user's commands.
     *
     * @param command the command's completion entry, or its start entry if it did not finish
     */
    static AdminAction of(CommandAuditEntry command, boolean processAlive) {
        Instant written = Instant.parse(command.time());
        List<String> args =
                command.argv().stream().filter(word -> !word.equals("--yes")).toList();
        String name =
                args.stream().limit(2).takeWhile(word -> !word.startsWith("-")).collect(Collectors.joining(" "));
        AdminAction action = new AdminAction(
                written.minusMillis(Objects.requireNonNullElse(command.durationMillis(), 0L)),
                actor(command.operator()),
                name,
                String.join(" ", args),
                command.operation(),
                ROUTINE.contains(name.split(" ", 2)[0]));
        action.until = written;
        if (command.exitCode() == null) {
            action.expected = processAlive;
            action.caveat = processAlive ? "still running" : "did not finish";
        } else if (command.exitCode() == ExitCode.PARTIAL.value()) {
            action.expected = name.startsWith("access ") || name.startsWith("auth ") || args.contains("--new-ca");
            action.caveat = action.expected ? "paused until clients are updated" : "partially completed (exit code 3)";
        } else if (command.exitCode() == ExitCode.UNHEALTHY.value()) {
            action.caveat = "found problems (exit code 10)";
        } else if (command.exitCode() != 0) {
            action.caveat = "failed with exit code " + command.exitCode();
        }
        return action;
    }

    /** Creates an action from the record of an operation that none of this user's finished commands started. */
    static AdminAction of(KnownOperation known) {
        JournalRecord.Begun begun = known.operation().begun();
        String title = Objects.requireNonNullElse(begun.title(), "an operation");
        AdminAction action = new AdminAction(
                Instant.ofEpochMilli(begun.atMillis()), actor(begun.operator()), title, title, known.id(), false);
        action.last(Instant.ofEpochMilli(known.operation().lastMillis()));
        action.addRecord(known);
        return action;
    }

    /**
     * Creates an action of another user or program, which is known only from its requests.
     *
     * @param grouped whether the action also covers the subsequent requests and is therefore named after its lease's
     *     purpose
     */
    static AdminAction of(AuditEntry first, Instant time, boolean grouped) {
        Map<String, String> target = Objects.requireNonNullElse(first.target(), Map.of());
        String name = isKeyHistory(first)
                ? "kv history (data export)"
                : REQUESTS.getOrDefault(first.action(), first.action());
        String description = name + subject(first, target);
        if (grouped && first.action().equals(ACQUIRE_LEASE) && target.containsKey("operation")) {
            description = target.get("operation").replace(" (operation " + first.operation() + ")", "");
            name = description;
        }
        AdminAction action = new AdminAction(
                time.minusMillis((long) first.durationMillis()),
                actor(first),
                name,
                description,
                isKeyHistory(first) ? null : first.operation(),
                ROUTINE.contains(first.action()));
        action.lacksRecord = grouped && action.operation != null;
        action.continueWith(first, time);
        return action;
    }

    /** Returns whether a starting node added itself to the cluster with this request. */
    static boolean isAutomaticJoin(AuditEntry request) {
        return request.action().equals(JOIN)
                && request.status() < FIRST_ERROR_STATUS
                && request.target() != null
                && "true".equals(request.target().get("auto"));
    }

    static boolean isKeyHistory(AuditEntry request) {
        return request.action().equals(BACKUP) && AuditRow.KEY_HISTORY_OPERATION.equals(request.operation());
    }

    /** Returns the entry for the repeated requests of a continuous backup. */
    static TimelineEntry repeated(AuditEntry request, AuditSummary totals) {
        return TimelineEntry.action(
                        totals.first(),
                        TimelineSeverity.ROUTINE,
                        actor(request) + ": " + REQUESTS.getOrDefault(request.action(), request.action()))
                .append(totals.requests() == 1 ? "" : ", " + TimelineEntry.pluralize(totals.requests(), "time"))
                .withEnd(totals.last())
                .withCount((int) totals.requests());
    }

    /** Adds the record of this action's operation, or of an earlier round that completed. */
    void addRecord(KnownOperation known) {
        operations.add(known.id());
        if (known.id().equals(operation)) {
            outcome = new RecordedOutcome(known);
        }
    }

    private static String subject(AuditEntry request, Map<String, String> target) {
        if (request.action().endsWith("drain")) {
            return " " + request.node();
        }
        return List.of("node_id", "name", "logger", "level", "first_use").stream()
                .filter(target::containsKey)
                .map(field -> " " + target.get(field))
                .collect(Collectors.joining());
    }

    private static String actor(OperatorIdentity operator) {
        return operator == null
                ? "unknown"
                : (operator.sudoUser() == null ? operator.user() : operator.sudoUser()) + "@" + operator.host();
    }

    /** Describes the caller. The principal is authenticated by a token, whereas the operator name is self-reported. */
    static String actor(AuditEntry request) {
        if (request.principal() != null && !request.principal().equals("anonymous")) {
            return request.principal()
                    + (request.operator() == null || request.operator().equals(request.principal())
                            ? ""
                            : " (" + request.operator() + ")");
        }

        return request.operator() != null ? request.operator() : "anonymous at " + request.clientAddress();
    }

    /** Adds a request of a command that recorded its own outcome. */
    void include(AuditEntry request) {
        if (operation != null && request.operation() != null) {
            operations.add(request.operation());
        }
        if (request.action().equals(ACQUIRE_LEASE)
                && request.status() < FIRST_ERROR_STATUS
                && request.target() != null) {
            leasePurposes.add(request.target().getOrDefault("operation", ""));
        }
        isDisruptive |= Set.of(TRANSFER, DRAIN, REMOVE).contains(request.action()) || !leasePurposes.isEmpty();
    }

    /** Adds a request that none of this user's finished commands sent. */
    void continueWith(AuditEntry request, Instant time) {
        include(request);
        last(time);
        if (outcome != null) {
            addCaller(request);
        } else if (!request.action().equals(RELEASE_LEASE) || name.equals(REQUESTS.get(RELEASE_LEASE))) {
            String code = Objects.requireNonNullElse(request.code(), "HTTP " + request.status());
            caveat = request.status() < FIRST_ERROR_STATUS ? null : "failed with " + code;
        }
    }

    /** Prefers the authenticated caller to the name in the record, which is self-reported. */
    private void addCaller(AuditEntry request) {
        OperatorIdentity starter = outcome.known().operation().begun().operator();
        if (starter != null && (starter.user() + "@" + starter.host()).equals(request.operator())) {
            actor = actor(request);
        } else if (request.status() < FIRST_ERROR_STATUS) {
            otherActors.add(actor(request));
        }
    }

    private void last(Instant time) {
        until = time.isAfter(until) ? time : until;
    }

    Instant since() {
        return since;
    }

    Instant until() {
        return until;
    }

    String operation() {
        return operation;
    }

    boolean isBackup() {
        return name.startsWith("backup");
    }

    /** Returns whether this kind of action restarts nodes or transfers leadership. */
    boolean isDisruptive() {
        return isDisruptive;
    }

    boolean covers(Instant time) {
        return time != null && !time.isBefore(since.minus(TOLERANCE)) && !time.isAfter(until.plus(TOLERANCE));
    }

    /** Returns whether a time is within a margin of this action, or of its operation's last record. */
    boolean isNear(Instant time, Duration margin) {
        Instant earliest = time.minus(margin);
        return time.isAfter(since.minus(margin))
                && (earliest.isBefore(until)
                        || (outcome != null
                                && earliest.toEpochMilli()
                                        < outcome.known().operation().lastMillis()));
    }

    /** Returns whether this action acquired the lease for an operation, whose description may have been truncated. */
    boolean heldLeaseFor(String recorded) {
        return operations.stream().anyMatch(id -> recorded.endsWith("(operation " + id + ")"))
                || leasePurposes.stream().anyMatch(purpose -> purpose.startsWith(recorded));
    }

    void addEffect(Outage outage) {
        if (outage.hasStarted()) {
            restarts.add(outage);
        } else {
            stoppedNodes.add(outage.node());
        }
    }

    void addEffect(LeadershipChange transfer) {
        newLeader = transfer.won().node();
    }

    void addJoinedNode(String id) {
        joinedNodes.add(id);
    }

    TimelineEntry entry() {
        TimelineSeverity timelineSeverity = (caveat != null && !expected) || (outcome != null && !outcome.isNormal())
                ? TimelineSeverity.WARNING
                : routine ? TimelineSeverity.ROUTINE : TimelineSeverity.NOTICE;
        String result = describeResult();
        // Only identical changes share a line, except for the many single writes of a script.
        String gist = routine || name.equals("kv put") ? name : description;
        TimelineEntry entry = TimelineEntry.action(since, timelineSeverity, actor + ": " + gist + result)
                .withText(actor + ": " + description + describeOperations() + result)
                .withEnd(outcome != null && outcome.known().isUnfinished() ? null : until);
        if (!otherActors.isEmpty()) {
            entry = entry.append("; continued by " + String.join(", ", otherActors));
        }
        Map<String, Set<String>> nodesByChange = new LinkedHashMap<>();
        String verb = restarts.stream().anyMatch(Outage::wasRunning) ? "restarted " : "started ";
        restarts.forEach(restart -> nodesByChange
                .computeIfAbsent(restart.describeStart(), news -> new LinkedHashSet<>())
                .add(restart.node()));
        for (Map.Entry<String, Set<String>> group : nodesByChange.entrySet()) {
            entry = entry.append("; " + verb + String.join(", ", group.getValue()) + group.getKey());
        }
        if (!stoppedNodes.isEmpty()) {
            entry = entry.append("; stopped " + String.join(", ", stoppedNodes));
        }
        if (!joinedNodes.isEmpty()) {
            entry = entry.append("; " + String.join(", ", joinedNodes) + " joined");
        }
        if (newLeader != null) {
            entry = entry.append("; " + newLeader + " became leader");
        }
        if (lacksRecord) {
            return entry.withoutOutcome();
        }
        return operation == null ? entry : entry.unmergeable();
    }

    private String describeResult() {
        if (lacksRecord) {
            return ", outcome unknown" + (caveat == null ? "" : "; its last request " + caveat);
        }
        if (outcome == null || expected) {
            return caveat == null ? "" : ", " + caveat;
        }
        return ", " + (caveat == null ? "" : caveat + "; the operation's outcome: ") + outcome.describe();
    }

    private String describeOperations() {
        if (operations.size() > 1) {
            return " (operations " + String.join(", ", operations) + ")";
        }
        return operation == null ? "" : " (operation " + operation + ")";
    }
}
