package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One thing that somebody did, with the requests, restarts and hand-overs that it consisted of. */
final class AdminAction {
    static final String TAKE_LEASE = "POST /admin/lease";
    static final String RELEASE_LEASE = "DELETE /admin/lease";
    static final String BACKUP = "GET /admin/backup";

    private static final String TRANSFER = "POST /cluster/transfer";
    private static final String DRAIN = "POST /admin/drain";

    /** Between an answer and the event that it caused, and for what is left of the clocks' differences. */
    private static final Duration SLACK = Duration.ofSeconds(2);

    private static final int REFUSED = 400;

    /** Commands and requests that schedules repeat. */
    private static final Set<String> ROUTINE = Set.of("backup", "snapshot", BACKUP, "POST /admin/snapshot");

    private static final Map<String, String> REQUESTS = Map.ofEntries(
            Map.entry(BACKUP, "backup"),
            Map.entry("POST /admin/snapshot", "snapshot"),
            Map.entry(TRANSFER, "leader transfer"),
            Map.entry(DRAIN, "drain"),
            Map.entry("POST /admin/undrain", "undrain"),
            Map.entry("POST /cluster/join", "join"),
            Map.entry("POST /cluster/remove", "remove"),
            Map.entry("POST /cluster/promote", "promote"),
            Map.entry("POST /admin/tokens", "token create"),
            Map.entry("PUT /admin/tokens", "token rotate"),
            Map.entry("DELETE /admin/tokens", "token revoke"),
            Map.entry("PUT /admin/log-level", "log level"),
            Map.entry(TAKE_LEASE, "acquire the lease"),
            Map.entry("PUT /admin/lease", "renew the lease"),
            Map.entry(RELEASE_LEASE, "release the lease"));

    private final Instant since;
    private final String who;
    private final String name;
    private final String what;
    private final String operation;
    private final boolean routine;
    private final List<Outage> restarts = new ArrayList<>();
    private final List<LeadershipChange> handOvers = new ArrayList<>();
    private Instant until;
    private boolean steers;

    /** How it went wrong; {@code null} if it did not. */
    private String trouble;

    private AdminAction(Instant since, String who, String name, String what, String operation, boolean routine) {
        this.since = since;
        this.until = since;
        this.who = who;
        this.name = name;
        this.what = what;
        this.operation = operation;
        this.routine = routine;
        this.steers = operation != null;
    }

    /** @param command the line of its end; that of its start if it has no end */
    static AdminAction of(CommandAuditEntry command, Optional<StoredOperation> journal) {
        Instant written = Instant.parse(command.time());
        List<String> words =
                command.argv().stream().filter(word -> !word.equals("--yes")).toList();
        String name =
                words.stream().limit(2).takeWhile(word -> !word.startsWith("-")).collect(Collectors.joining(" "));
        AdminAction action = new AdminAction(
                written.minusMillis(Objects.requireNonNullElse(command.durationMillis(), 0L)),
                Objects.requireNonNullElse(
                                command.operator().sudoUser(),
                                command.operator().user()) + "@"
                        + command.operator().host(),
                name,
                String.join(" ", words),
                journal.map(StoredOperation::id).orElse(command.operation()),
                ROUTINE.contains(name.split(" ", 2)[0]));
        action.until = written;
        if (command.exitCode() == null) {
            boolean running = journal.filter(stored -> stored.state() == OperationState.RUNNING)
                    .isPresent();
            action.trouble = running ? "still running" : "did not finish";
            journal.flatMap(StoredOperation::operation)
                    .ifPresent(known -> action.last(Instant.ofEpochMilli(known.lastMillis())));
        } else if (command.exitCode() != 0) {
            action.trouble = "failed with exit code " + command.exitCode();
        }
        return action;
    }

    /**
     * Of somebody else, or by another program: all that is known of it are its requests.
     *
     * @param whole whether it stands for the requests that follow, too, and so is named after what its lease is for
     */
    static AdminAction of(AuditEntry first, Instant time, boolean whole) {
        Map<String, String> target = Objects.requireNonNullElse(first.target(), Map.of());
        String name = REQUESTS.getOrDefault(first.action(), first.action());
        String what = name + subject(first, target);
        if (whole && first.action().equals(TAKE_LEASE) && target.containsKey("operation")) {
            what = target.get("operation").replace(" (operation " + first.operation() + ")", "");
            name = what;
        }
        AdminAction action = new AdminAction(
                time.minusMillis((long) first.durationMillis()),
                who(first),
                name,
                what,
                first.operation(),
                ROUTINE.contains(first.action()));
        action.continueWith(first, time);
        return action;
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

    /** A token proves the name; the operator is only what the caller claims. */
    static String who(AuditEntry request) {
        if (request.principal() != null && !request.principal().equals("anonymous")) {
            return request.principal() + (request.operator() == null ? "" : " (" + request.operator() + ")");
        }
        String address = request.forwardedFor() != null ? request.forwardedFor() : request.address();
        return request.operator() != null ? request.operator() : "anonymous at " + address;
    }

    /** A request of a command that has told its own end. */
    void include(AuditEntry request) {
        steers |= request.action().equals(TRANSFER) || request.action().equals(DRAIN);
    }

    /** A request that is all that tells how far this got: the last one that is no end of a lease decides. */
    void continueWith(AuditEntry request, Instant time) {
        include(request);
        last(time);
        if (!request.action().equals(RELEASE_LEASE) || name.equals(REQUESTS.get(RELEASE_LEASE))) {
            String code = Objects.requireNonNullElse(request.code(), "HTTP " + request.status());
            trouble = request.status() < REFUSED ? null : "failed with " + code;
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

    /** Whether it is of a kind that restarts nodes or moves the leadership. */
    boolean steers() {
        return steers;
    }

    boolean covers(Instant time) {
        return time != null && !time.isBefore(since.minus(SLACK)) && !time.isAfter(until.plus(SLACK));
    }

    void explain(Outage restart) {
        restarts.add(restart);
    }

    void explain(LeadershipChange handOver) {
        handOvers.add(handOver);
    }

    TimelineEntry entry() {
        TimelineSeverity weight = trouble != null
                ? TimelineSeverity.WARNING
                : routine ? TimelineSeverity.ROUTINE : TimelineSeverity.NOTICE;
        String ending = trouble == null ? "" : ", " + trouble;
        TimelineEntry entry = TimelineEntry.at(since, TimelineCategory.ACTION, weight, null, who + ": " + name + ending)
                .saying(who + ": " + what + (operation == null ? "" : " (operation " + operation + ")") + ending)
                .lasting(until);
        Map<String, Set<String>> nodesByNews = new LinkedHashMap<>();
        String verb = restarts.stream().anyMatch(Outage::wasRunning) ? "restarted " : "started ";
        restarts.forEach(restart -> nodesByNews
                .computeIfAbsent(restart.news(), news -> new LinkedHashSet<>())
                .add(restart.node()));
        for (Map.Entry<String, Set<String>> alike : nodesByNews.entrySet()) {
            entry = entry.adding("; " + verb + String.join(", ", alike.getValue()) + alike.getKey());
        }
        if (!handOvers.isEmpty()) {
            LeadershipChange last = handOvers.get(handOvers.size() - 1);
            entry = entry.adding("; " + last.won().node() + " became leader"
                    + (handOvers.size() > 1 ? " after " + handOvers.size() + " leadership transfers" : ""));
        }
        return entry;
    }
}
