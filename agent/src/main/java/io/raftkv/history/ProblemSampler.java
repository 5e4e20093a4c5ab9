package io.raftkv.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Collects a node's current problems: those of {@code /health}, and two that the node reports only as metrics. */
public record ProblemSampler(
        Supplier<List<HealthProblem>> health,
        Supplier<Optional<Instant>> certificateExpiry,
        Supplier<List<BackupPositionStatus>> backups) {
    /** Matches paths, URLs and logins. The monitor role can read events, but may not know a repository's location. */
    private static final Pattern LOCATION =
            Pattern.compile("(?:\\w+://|(?<!\\w)/|[\\w.-]+@|(?<=bucket ))\\S*[^\\s:;,)]");

    /** @param isLeader whether to check the backups, whose positions may be outdated on a follower */
    List<HealthProblem> sample(Instant now, boolean isLeader) {
        List<HealthProblem> problems = new ArrayList<>(health.get());
        if (certificateExpiry.get().filter(now::isAfter).isPresent()) {
            problems.add(new HealthProblem(HistoryEvent.CERTIFICATE_EXPIRED, "a certificate in use has expired"));
        }
        backups.get().stream()
                .filter(backup -> isLeader && backup.behind())
                .forEach(backup -> problems.add(problemOf(backup)));
        return problems;
    }

    private static HealthProblem problemOf(BackupPositionStatus backup) {
        String error = backup.position().lastError();
        Map<String, String> details = new HashMap<>();
        details.put("repository", backup.position().name());
        details.put("lag_ms", String.valueOf(backup.lagMs()));
        details.put("failing", String.valueOf(error != null));
        if (error != null) {
            details.put("error", LOCATION.matcher(error).replaceAll("[location]"));
        }
        return new HealthProblem(HistoryEvent.BACKUP_BEHIND, "continuous backup is behind", null, details);
    }
}
