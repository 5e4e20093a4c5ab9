package io.raftkv.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects a node's current problems: those of {@code /health}, and two that the node reports only as metrics. */
public record ProblemSampler(
        Supplier<List<HealthProblem>> health,
        Supplier<Optional<Instant>> certificateExpiry,
        Supplier<List<BackupPositionStatus>> backups) {
    /** @param isLeader whether to check the backups, whose positions may be outdated on a follower */
    List<HealthProblem> sample(Instant now, boolean isLeader) {
        List<HealthProblem> problems = new ArrayList<>(health.get());
        if (certificateExpiry.get().filter(now::isAfter).isPresent()) {
            problems.add(new HealthProblem(HistoryEvent.CERTIFICATE_EXPIRED, "a certificate in use has expired"));
        }
        backups.get().stream()
                .filter(backup -> isLeader && backup.behind())
                .map(BackupPositionStatus::position)
                .forEach(position -> problems.add(new HealthProblem(
                        HistoryEvent.BACKUP_BEHIND,
                        "continuous backup is behind",
                        null,
                        Map.of(
                                "repository",
                                position.name(),
                                "failing",
                                String.valueOf(position.lastError() != null)))));
        return problems;
    }
}
