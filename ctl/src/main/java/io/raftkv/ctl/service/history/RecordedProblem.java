package io.raftkv.ctl.service.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Interprets the details of an event that marks the start or the end of a node's problem. */
public record RecordedProblem(Map<String, String> details) {
    public String code() {
        return details.getOrDefault("problem", "an unknown problem");
    }

    /** Returns whether the problem keeps the node from replicating. The others are symptoms, or leave it in service. */
    public boolean disablesNode() {
        return code().equals(HealthProblem.DISK_STALLED) || code().equals(HistoryEvent.CERTIFICATE_EXPIRED);
    }

    /** Returns whether the problem concerns a backup, so that any leader may have recorded it. */
    public boolean isAboutBackup() {
        return code().equals(HistoryEvent.BACKUP_BEHIND);
    }

    /** Returns how long a backup had been behind when the leader recorded it. Agents before version 1.4 omit the lag. */
    public Optional<Duration> lag() {
        return Optional.ofNullable(details.get("lag_ms"))
                .filter(millis -> millis.matches("\\d{1,15}"))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)));
    }

    /** Returns whether the node reported only that it had been removed, which is planned work. */
    public boolean isRemoval() {
        return code().equals(HealthProblem.REMOVED);
    }

    /** Returns a clause that says where the node found a higher epoch, or an empty string for any other problem. */
    public String describeHigherEpoch() {
        return Set.of(HealthProblem.SUPERSEDED, HealthProblem.SUSPENDED).contains(code())
                ? " because a restore, a recovery or a stray copy served epoch "
                        + details.getOrDefault("epoch", "unknown") + " at the address of "
                        + details.getOrDefault("witness", "a member")
                : "";
    }

    public String describe(String node) {
        return switch (code()) {
            case HistoryEvent.BACKUP_BEHIND ->
                "continuous backup to " + details.getOrDefault("repository", "a repository")
                        + (Boolean.parseBoolean(details.get("failing")) ? " was failing" : " was behind");
            case HistoryEvent.CERTIFICATE_EXPIRED -> node + " had an expired certificate";
            case HealthProblem.DISK_STALLED -> node + " had a stalled disk";
            case HealthProblem.NO_PROGRESS -> node + " was the leader but committed no writes";
            case HealthProblem.WRITES_FAILING -> node + " could not complete any writes";
            case HealthProblem.READS_FAILING -> node + " could not serve linearizable reads";
            case HealthProblem.AUDIT -> node + " could not write its audit log";
            case HealthProblem.CERTIFICATE -> node + " could not load its new TLS files";
            case HealthProblem.SUSPENDED -> node + " suspended service" + describeHigherEpoch();
            default -> node + " reported " + code();
        };
    }
}
