package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The file or repository to which a backup is written. */
interface BackupDestination {
    /** Returns the path or repository as shown in the plan. */
    String description();

    /** Returns whether the backup would replace an existing file. */
    boolean replacesExisting();

    /** Checks that a backup can be written. Called before any data is requested from a node. */
    void requireReady() throws IOException;

    /**
     * Writes a backup, verifies it and renames it to its final name.
     *
     * @param continuing present if the backup may be incremental
     * @param node supplies the source node, which is known only after the transfer
     */
    CommandReport create(
            BackupFetcher origin,
            Optional<IncrementalRequest> continuing,
            Supplier<String> node,
            StepProgressDisplay progress)
            throws IOException;

    /**
     * Selects the parent that an incremental backup would currently use. A plain path has no catalog, so it rejects the
     * request.
     */
    default ParentBackupSelection parent(IncrementalRequest incrementalRequest) throws IOException {
        throw CtlException.usage(
                "--incremental works only with a repository", "--repo DIR or NAME; see raftkvctl repo init");
    }

    /** Records the run's outcome, even if it failed before {@link #create}. */
    default void recordOutcome(ExitCode code, Optional<String> problem) throws IOException {}

    /**
     * Writes the metrics for node_exporter. A plain path has none.
     *
     * @param incremental whether an incremental backup was requested
     */
    default void writeMetrics(Path directory, String cluster, boolean incremental, ExitCode code, long elapsedMillis)
            throws IOException {}

    /** Adds a manual backup to the metrics that this machine's schedules publish. */
    default void updateScheduleMetrics(Map<String, String> environment, String cluster) throws IOException {}
}
