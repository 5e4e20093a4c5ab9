package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.BackupChains;
import io.raftkv.ctl.service.repository.BackupCheckResult;
import io.raftkv.ctl.service.repository.BackupMetricKind;
import io.raftkv.ctl.service.repository.BackupMetricsFile;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.VerificationLevel;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What a drill restores, and where its result is recorded. */
final class DrillTarget {
    /** A prune locks the repository for a few seconds; the result of a long drill is worth that wait. */
    private static final Duration LOCK_WAIT = Duration.ofMinutes(2);

    private static final long LOCK_POLL_MILLIS = 500;

    private final List<Path> archives;
    private final Optional<BackupKey> key;
    private final Optional<Cataloged> catalogued;

    private record Cataloged(Repository repository, RepositoryIdentity owner, BackupChain chain) {}

    private DrillTarget(List<Path> archives, Optional<BackupKey> key, Optional<Cataloged> catalogued) {
        this.archives = List.copyOf(archives);
        this.key = key;
        this.catalogued = catalogued;
    }

    /** An archive outside any repository: its result is only shown, not recorded. */
    static DrillTarget file(Path archive, Optional<BackupKey> key) throws IOException {
        if (!Files.exists(archive)) {
            throw new NoSuchFileException(archive.toString());
        }
        return new DrillTarget(List.of(archive), key, Optional.empty());
    }

    /**
     * A backup with all that it continues.
     *
     * @param owner of the metrics
     * @param id {@code latest} is the newest that can be restored, as far as the catalogue knows
     * @param cluster whose backups {@code latest} is about; empty for all
     */
    static DrillTarget catalogued(
            Repository repository,
            RepositoryIdentity owner,
            String id,
            Optional<String> cluster,
            Optional<BackupKey> key,
            Output output)
            throws IOException {
        CatalogEntry asked = id.equals(Repository.LATEST) && cluster.isPresent()
                ? repository.requireLatest(cluster.get())
                : repository.require(id);
        BackupChains chains = BackupChains.of(repository.present().stream()
                .filter(entry -> entry.clusterId().equals(asked.clusterId()))
                .toList());
        Optional<BackupChain> chain = id.equals(Repository.LATEST) ? chains.newest() : chains.chain(asked.id());
        String flaw = chains.flaw(asked.id()).orElse("its archive is missing, or its size has changed");
        BackupChain found = chain.orElseThrow(() -> new CtlException(
                ExitCode.DAMAGED,
                asked.id() + " cannot be restored: " + flaw,
                "raftkvctl repo check --repo " + repository.location()));
        if (!found.end().id().equals(asked.id())) {
            output.warn(asked.id() + " cannot be restored: " + flaw + "; "
                    + found.end().id() + " is used instead");
        }
        List<Path> archives = new ArrayList<>();
        for (CatalogEntry entry : found.archives()) {
            archives.add(repository.file(entry));
        }
        return new DrillTarget(archives, key, Optional.of(new Cataloged(repository, owner, found)));
    }

    /** The id of a backup, or a path. */
    String name() {
        return catalogued
                .map(known -> known.chain().end().id())
                .orElse(archive().toString());
    }

    /** What the catalogue says of the archives, oldest first. */
    List<CatalogEntry> entries() {
        return catalogued.map(known -> known.chain().archives()).orElse(List.of());
    }

    /** Its own, where it continues others. */
    Path archive() {
        return archives.get(archives.size() - 1);
    }

    Optional<BackupKey> key() {
        return key;
    }

    /** Bytes that a restore writes; 0 where that is only known once the archive was read. */
    long contentBytes() {
        return catalogued.stream()
                .flatMap(known -> known.chain().archives().stream())
                .mapToLong(CatalogEntry::contentBytes)
                .sum();
    }

    /** While this is open, nobody deletes the archive. */
    Closeable kept(Output output) throws IOException {
        if (catalogued.isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = catalogued.get().repository().lockShared("backup drill", output::remark);
        return lock::close;
    }

    /** Every byte of what a restore needs is read. */
    RestorePoint verified(BackupProgress progress) throws IOException {
        try {
            for (CatalogEntry entry : entries()) {
                if (entry.keyId() != null) {
                    BackupVerifier.requireEncrypted(
                            catalogued.get().repository().file(entry));
                }
            }
            return new RestorePointSearch(new LocalDisk(), key).find(archives, RestoreTarget.LATEST, progress);
        } catch (NoSuchFileException e) {
            Path missing = Path.of(e.getFile());
            if (!archives.contains(missing)) {
                throw e; // a directory for temporary files, perhaps: that says nothing of the backup
            }
            throw new BackupInvalidException(missing, "the file no longer exists");
        }
    }

    void succeeded(Output output) throws IOException {
        record(name(), BackupCheckResult.good(System.currentTimeMillis(), VerificationLevel.RESTORED), output);
    }

    /** What came back is not what it should be. */
    void failed(String problem, Output output) throws IOException {
        record(name(), BackupCheckResult.bad(System.currentTimeMillis(), VerificationLevel.RESTORED, problem), output);
    }

    /** One of the archives is damaged: it is marked as such, so that no further backup continues it. */
    void failed(BackupInvalidException damage, Output output) throws IOException {
        if (!(damage instanceof BackupUnreadableException)) {
            failed(damage.reason(), output);
        }
        int at = archives.indexOf(damage.archive());
        if (catalogued.isPresent() && at >= 0) {
            String id = catalogued.get().chain().archives().get(at).id();
            record(id, BackupCheckResult.of(damage, VerificationLevel.CONTENTS, System.currentTimeMillis()), output);
        }
    }

    private void record(String id, BackupCheckResult outcome, Output output) throws IOException {
        if (catalogued.isPresent()) {
            Repository repository = catalogued.get().repository();
            try (RepositoryLock lock = patientLock(repository, output)) {
                repository.record(lock, id, outcome);
            }
        }
    }

    private static RepositoryLock patientLock(Repository repository, Output output) throws IOException {
        long deadlineNanos = System.nanoTime() + LOCK_WAIT.toNanos();
        while (true) {
            try {
                return repository.lockShared("backup drill", output::remark);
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

    /** @param cluster name of the cluster, as its dashboards know it */
    void measure(Path directory, String cluster, ExitCode code, long tookMillis) throws IOException {
        if (catalogued.isEmpty()) {
            return;
        }
        RepositoryIdentity owner = catalogued.get().owner();
        BackupMetricsFile runs = BackupMetricsFile.ofDrills(new LocalDisk(), directory, cluster, owner);
        if (code == ExitCode.OK) {
            runs.endedWell(BackupMetricKind.DRILL, tookMillis);
            Cataloged drilled = catalogued.get();
            BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                    .drilled(
                            drilled.repository().ofCluster(drilled.chain().end().clusterId()));
        } else {
            runs.failed(BackupMetricKind.DRILL, code.value());
        }
    }
}
