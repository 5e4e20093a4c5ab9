package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Duration;
import java.util.Optional;

/** A continuous backup that is behind. It is read from the metrics, which do not require the backup role. */
public record StalledBackup(Duration lag) {
    public static final Remedy REMEDY = Remedy.DOCTOR.comment("shows the repository and its last error");

    /** Returns the largest lag if any repository is behind. Use the leader's metrics, which are current. */
    public static Optional<StalledBackup> of(MetricsSample metrics) {
        return metrics.min("raftkv_backup_lag_seconds")
                .filter(seconds -> metrics.sum("raftkv_backup_repositories_behind") > 0)
                .map(seconds -> new StalledBackup(Duration.ofMillis(Math.round(seconds * 1000))));
    }

    public String describe() {
        return "continuous backup is " + HumanDuration.format(lag) + " behind";
    }
}
