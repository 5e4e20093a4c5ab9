package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.feature.restore.point.RestorePointOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command-line options for a restore's source, point in time and destination. */
public final class RestoreOptions {
    @Parameters(
            arity = "0..*",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIdCompletions.class,
            description = {
                "A backup ID from a repository, 'latest' for the newest usable backup, or an archive file. A"
                        + " plain tar archive of a data directory is also accepted.",
                "To restore a chain of files, list the full backup first, then its incremental" + " backups in order."
            })
    private List<String> what = List.of();

    @Mixin
    private RestorePointOptions point;

    @Option(names = "--new-cluster-id", description = "Restore as a new cluster, which can run alongside the original.")
    private boolean newClusterId;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Restore only this data directory, whose node must be stopped (default: restore"
                    + " the context's whole cluster).")
    private Path dataDirectory;

    @Option(
            names = "--accept-unsecured",
            description = "Restore a secured cluster's backup even if the target cluster requires no tokens.")
    private boolean acceptUnsecured;

    @Mixin
    private RestoreNodeOptions nodes;

    boolean acceptsUnsecured() {
        return acceptUnsecured;
    }

    RestorePointOptions point() {
        return point.withBackups(what);
    }

    RestoreNodeOptions nodes() {
        return nodes;
    }

    Optional<UUID> newClusterId() {
        return newClusterId ? Optional.of(UUID.randomUUID()) : Optional.empty();
    }

    /** Returns the data directory, or {@code null} to restore the whole cluster. */
    Path dataDirectory() {
        return dataDirectory == null ? null : dataDirectory.toAbsolutePath().normalize();
    }
}
