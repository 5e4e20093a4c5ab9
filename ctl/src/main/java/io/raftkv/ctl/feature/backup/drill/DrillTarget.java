package io.raftkv.ctl.feature.backup.drill;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricKind;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The archive or backup chain that a drill restores. Records the drill's result if the backup is in a repository. */
final class DrillTarget {
    /**
     * The time to wait for the repository lock, so that a prune that holds it for a few seconds does not lose a long
     * drill's result.
     */
    private static final Duration LOCK_WAIT = Duration.ofMinutes(2);

    private static final long LOCK_POLL_MILLIS = 500;

    private final List<Path> archives;
    private final Optional<BackupKey> key;
    private final Optional<Cataloged> cataloged;

    private record Cataloged(
            Repository repository, RepositoryIdentity owner, BackupChain chain, RestoreTarget target) {}

    private DrillTarget(List<Path> archives, Optional<BackupKey> key, Optional<Cataloged> cataloged) {
        this.archives = List.copyOf(archives);
        this.key = key;
        this.cataloged = cataloged;
    }

    /** Returns a target for an archive outside any repository. Its result is printed but not recorded. */
    static DrillTarget file(Path archive, Optional<BackupKey> key) throws IOException {
        if (!Files.exists(archive)) {
            throw new NoSuchFileException(archive.toString());
        }
        return new DrillTarget(List.of(archive), key, Optional.empty());
    }

    /**
     * Returns a target for a cataloged backup and the backups it depends on.
     *
     * @param owner the owner of the metrics files
     * @param id a backup ID, {@code latest}, or {@code null} for the newest backup that the catalog considers restorable
     * @param cluster restricts {@code latest} to one cluster; empty for all clusters
     */
    static DrillTarget cataloged(
            Repository repository,
            BackupSelector selector,
            RepositoryIdentity owner,
            String id,
            Optional<String> cluster,
            Optional<BackupKey> key,
            Output output)
            throws IOException {
        boolean latest = id == null || id.equals(Repository.LATEST);
        CatalogEntry requested = latest ? selector.latest(cluster) : repository.require(id);
        BackupChainResolver chains =
                latest ? selector.chains(requested.clusterId()) : BackupChainResolver.of(selector.available());
        Optional<BackupChain> chain = id == null ? chains.newest() : chains.chain(requested.id());
        String flaw = chains.problem(requested.id()).orElse("its archive is missing, or its size has changed");
        BackupChain selected = chain.orElseThrow(() -> new CtlException(
                ExitCode.DAMAGED,
                requested.id() + " cannot be restored: " + flaw,
                command("raftkvctl repo check --repo %s", repository.location())));
        if (!selected.end().id().equals(requested.id())) {
            output.warn(requested.id() + " cannot be restored: " + flaw + "; "
                    + selected.end().id() + " is used instead");
        }
        return download(new Cataloged(repository, owner, selected, RestoreTarget.LATEST), key);
    }

    /**
     * Returns a target for a random moment in a cluster's recovery window. See {@link #cataloged} for the parameters.
     */
    static DrillTarget randomMoment(
            Repository repository,
            BackupSelector selector,
            RepositoryIdentity owner,
            Optional<String> cluster,
            Optional<BackupKey> key,
            long seed,
            Output output)
            throws IOException {
        String clusterId = selector.latest(cluster).clusterId();
        BackupHistory history = selector.history(clusterId, RestoreTarget.LATEST);
        List<CatalogEntry> verified = repository.verifiedEntries();
        Instant moment = RecoveryWindow.of(clusterId, history, verified)
                .randomMoment(new Random(seed))
                .orElseThrow(() -> CtlException.notFound(
                        repository.location() + " has no verified backup of cluster " + clusterId,
                        command("raftkvctl repo check --repo %s", repository.location())));
        output.info("Testing a restore to " + moment);
        RestoreTarget target = new RestoreTarget.AtTime(moment);
        return download(
                new Cataloged(
                        repository,
                        owner,
                        BackupChainResolver.of(verified, history)
                                .choose(target, repository.location())
                                .chain(),
                        target),
                key);
    }

    private static DrillTarget download(Cataloged backup, Optional<BackupKey> key) throws IOException {
        List<Path> archives = backup.repository().files(backup.chain());
        return new DrillTarget(archives, key, Optional.of(backup));
    }

    /** Returns the backup's ID or path. */
    String name() {
        return cataloged.map(known -> known.chain().end().id()).orElse(archive().toString());
    }

    /** Returns the archives' catalog entries, oldest first. */
    List<CatalogEntry> entries() {
        return cataloged.map(known -> known.chain().archives()).orElse(List.of());
    }

    /** Returns the backup's own archive, which is the last in its chain. */
    Path archive() {
        return archives.get(archives.size() - 1);
    }

    Optional<BackupKey> key() {
        return key;
    }

    /** Returns the number of bytes that a restore writes, or 0 if that is unknown until the archive is read. */
    long contentBytes() {
        return cataloged.stream()
                .flatMap(known -> known.chain().archives().stream())
                .mapToLong(CatalogEntry::contentBytes)
                .sum();
    }

    /** Prevents deletion of the archives until the returned handle is closed. */
    Closeable lockAgainstDeletion(Output output) throws IOException {
        if (cataloged.isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = cataloged.get().repository().lockShared("backup drill", output::warnUnlessQuiet);
        return lock::close;
    }

    /** Reads and verifies every byte that a restore needs. */
    RestorePoint verify(BackupProgressListener progress) throws IOException {
        try {
            for (CatalogEntry entry : entries()) {
                if (entry.keyId() != null) {
                    BackupVerifier.requireEncrypted(cataloged.get().repository().localPath(entry));
                }
            }
            return new RestorePointSearch(new LocalDisk(), key)
                    .find(archives, cataloged.map(Cataloged::target).orElse(RestoreTarget.LATEST), progress);
        } catch (NoSuchFileException e) {
            Path missing = Path.of(e.getFile());
            if (!archives.contains(missing)) {
                throw e; // another path, such as a temporary directory, is missing; the backup may be intact
            }
            throw new BackupUnreadableException(missing, "the file no longer exists");
        }
    }

    void recordSuccess(Output output) throws IOException {
        record(name(), BackupCheckResult.good(System.currentTimeMillis(), VerificationLevel.RESTORED), output);
    }

    /** Records that the restored data did not match the expected contents. */
    void recordFailure(String problem, Output output) throws IOException {
        record(name(), BackupCheckResult.bad(System.currentTimeMillis(), VerificationLevel.RESTORED, problem), output);
    }

    /** Marks the corrupt archive in the catalog, so that no later incremental backup depends on it. */
    void recordFailure(BackupInvalidException damage, Output output) throws IOException {
        if (!(damage instanceof BackupUnreadableException)) {
            recordFailure(damage.reason(), output);
        }
        int at = archives.indexOf(damage.archive());
        if (cataloged.isPresent() && at >= 0) {
            String id = cataloged.get().chain().archives().get(at).id();
            record(id, BackupCheckResult.of(damage, VerificationLevel.CONTENTS, System.currentTimeMillis()), output);
        }
    }

    private void record(String id, BackupCheckResult backupCheckResult, Output output) throws IOException {
        if (cataloged.isPresent()) {
            Repository repository = cataloged.get().repository();
            try (RepositoryLock lock = awaitLock(repository, output)) {
                if (repository.catalog().entries().stream()
                        .anyMatch(entry -> entry.id().equals(id))) {
                    repository.record(lock, id, backupCheckResult);
                } else if (backupCheckResult.proof() == VerificationLevel.RESTORED) {
                    // The backup was merged or pruned during the drill.
                    repository.recordDrill(cataloged.get().chain().end(), backupCheckResult);
                }
            }
        }
    }

    private static RepositoryLock awaitLock(Repository repository, Output output) throws IOException {
        long deadlineNanos = System.nanoTime() + LOCK_WAIT.toNanos();
        while (true) {
            try {
                return repository.lockShared("backup drill", output::warnUnlessQuiet);
            } catch (CtlException e) {
                if (e.exitCode() != ExitCode.LOCKED || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
            }
            try {
                TimeUnit.MILLISECONDS.sleep(LOCK_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a lock", null, e);
            }
        }
    }

    /**
     * Writes the drill's metrics.
     *
     * @param cluster the cluster's name as used in dashboards
     */
    void writeMetrics(Path directory, String cluster, ExitCode code, long elapsedMillis) throws IOException {
        if (cataloged.isEmpty()) {
            return;
        }
        RepositoryIdentity owner = cataloged.get().owner();
        BackupMetricsFile runs = BackupMetricsFile.ofDrills(new LocalDisk(), directory, cluster, owner);
        if (code == ExitCode.OK) {
            runs.recordSuccess(BackupMetricKind.DRILL, elapsedMillis);
            CatalogEntry drilled = cataloged.get().chain().end();
            List<CatalogEntry> entries =
                    new ArrayList<>(cataloged.get().repository().ofCluster(drilled.clusterId()));
            if (entries.stream().noneMatch(entry -> entry.id().equals(drilled.id()))) {
                entries.add(drilled.withDrill(
                        BackupCheckResult.good(System.currentTimeMillis(), VerificationLevel.RESTORED)));
            }
            BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                    .recordDrill(entries);
        } else {
            runs.recordFailure(BackupMetricKind.DRILL, code.value());
        }
    }
}
