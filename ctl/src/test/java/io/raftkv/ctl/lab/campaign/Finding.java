package io.raftkv.ctl.lab.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A problem that {@code status} or {@code doctor} reports. Absent texts are empty. */
record Finding(
        String code,
        boolean failure,
        String node,
        String evidence,
        String remedy,
        List<Action> actions,
        Remedy.LostHosts ifLost) {
    static final String DOCTOR = "raftkvctl doctor";

    /** Warnings that are true on a repaired cluster: they describe its past, its size or the lab's shared CPUs. */
    private static final Set<String> EXPECTED_WARNINGS = Set.of(
            "RESTARTS",
            "ELECTIONS",
            "HUNG",
            "OLD_DATA",
            "WRITES_FAIL",
            "DRILL_AGE",
            "BACKUP_FORK",
            "EVEN_VOTERS",
            "NO_REDUNDANCY",
            "WRITE_LATENCY",
            "SLOW_DISK",
            "SLOW_NETWORK",
            "CACHE_HIT_RATE");

    /** Runs a command and returns its findings in the printed order, without the expected warnings. */
    static List<Finding> of(Workstation workstation, String command) throws Exception {
        JsonNode report = workstation.queryJson(command);
        if (!report.has("findings")) {
            throw new AssertionError("there is no report: " + workstation.run(command));
        }
        List<Finding> findings = Stream.of("findings", "reminders")
                .flatMap(field -> report.path(field).valueStream())
                .map(item -> new Finding(
                        item.path("code").asText(),
                        item.path("severity").asText().equalsIgnoreCase("failure"),
                        item.path("node").asText(""),
                        item.path("evidence").asText(),
                        item.path("remedy").asText(""),
                        List.of(Json.mapper().convertValue(item.required("actions"), Action[].class)),
                        item.hasNonNull("if_lost")
                                ? Json.mapper().convertValue(item.get("if_lost"), Remedy.LostHosts.class)
                                : null))
                .filter(finding -> finding.failure() || !EXPECTED_WARNINGS.contains(finding.code()))
                .toList();
        workstation.note(command + ": "
                + (findings.isEmpty()
                        ? "no problems"
                        : findings.stream().map(finding -> "\n  " + finding).collect(Collectors.joining())));
        return findings;
    }

    /** Returns the actions that apply if the given hosts are lost permanently. */
    List<Action> actionsWithout(List<String> lostHosts) {
        return ifLost != null && lostHosts.containsAll(ifLost.nodes()) ? ifLost.actions() : actions;
    }

    /** Returns the action's command if it is a raftkvctl command that does more than report. */
    static Optional<String> commandOf(Action action) {
        return Optional.ofNullable(action.command())
                .filter(command -> command.startsWith("raftkvctl ")
                        && action.kind() != ActionKind.INSPECT
                        && action.kind() != ActionKind.LOGS);
    }

    @Override
    public String toString() {
        return (failure ? "FAIL " : "WARN ") + code + " " + node + ": " + evidence + " | try: " + remedy;
    }
}
