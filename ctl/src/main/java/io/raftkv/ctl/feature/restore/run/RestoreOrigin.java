package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.cluster.HistoryPoint;

/**
 * The journaled facts from which a completed restore records its succession.
 *
 * @param repository the source repository as a {@code --repo} argument, or {@code null} for files
 * @param replaced a point in the history that the restore overwrites, or {@code null} if that is unknown
 */
record RestoreOrigin(String repository, HistoryPoint replaced) {
    static final RestoreOrigin UNKNOWN = new RestoreOrigin(null, null);
}
