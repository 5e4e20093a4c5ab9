package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.StepProgress;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Where a backup goes. */
interface BackupDestination {
    /** For the plan: its path or repository. */
    String description();

    /** Whether this replaces something that exists. */
    boolean replacesExisting();

    /** Called before any node is asked for data. */
    void requireReady() throws IOException;

    /**
     * Writes a backup, reads it back, gives it its name.
     *
     * @param continuing when it may be an incremental one
     * @param node that it came from, known once it has come
     */
    CommandReport create(
            BackupOrigin origin, Optional<IncrementalRequest> continuing, Supplier<String> node, StepProgress progress)
            throws IOException;

    /** The backup that it would continue if it were made now; none for a plain path, which knows no other backups. */
    default ParentBackupSelection parent(IncrementalRequest incrementalRequest) throws IOException {
        throw new CtlException(
                ExitCode.USAGE,
                "--incremental works only with a repository",
                "--repo DIR or NAME; see raftkvctl repo init");
    }

    /** How the run ended, also before {@link #create}. */
    default void recordOutcome(ExitCode code, Optional<String> problem) throws IOException {}

    /**
     * Leaves the figures for node_exporter; a plain path has none.
     *
     * @param incremental whether that was asked for
     */
    default void writeMetrics(Path directory, String cluster, boolean incremental, ExitCode code, long elapsedMillis)
            throws IOException {}

    /** A backup that was made by hand counts in the figures that a schedule of this machine leaves. */
    default void updateScheduleMetrics(Map<String, String> environment, String cluster) throws IOException {}
}
