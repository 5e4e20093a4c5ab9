package io.raftkv.ctl.feature.backup.create;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Makes the repository calls of continuous backup one at a time, with a manual clock and its own cluster. */
final class ManualUploader {
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    final List<String> warnings = new ArrayList<>();
    Instant now = Instant.parse("2026-03-01T12:00:00Z");
    BackupChain chain;

    private final FakeFollowedCluster cluster;
    private final FollowedRepository repository;

    ManualUploader(RepositoryStorage storage, Path data) throws IOException {
        InstantSource time = () -> now;
        cluster = new FakeFollowedCluster(data);
        repository = new FollowedRepository(
                () -> storage,
                new NamedRepository("main", new RepositoryAddress(storage.location()), Optional.empty()),
                Optional::empty,
                time.withZone(ZoneOffset.UTC),
                BackupProgressListener.NONE,
                warnings::add);
    }

    void startChain() throws IOException {
        write();
        chain = repository.start(cluster, Optional.empty());
    }

    void upload() throws IOException {
        write();
        chain = repository.extend(chain, cluster, MergePolicy.FIRST_LEVEL).orElseThrow();
    }

    /** Merges the whole chain, and uploads again after the grace period. */
    void merge() throws IOException {
        write();
        chain = repository
                .extend(new BackupChain(List.of(chain.first())), cluster, 1)
                .orElseThrow();
        now = now.plus(MergePolicy.GRACE_PERIOD);
        upload();
    }

    boolean isIntact() throws IOException {
        return repository.isIntact(chain);
    }

    void prune(Optional<BackupRetentionPolicy> retention) throws IOException {
        repository.prune(
                new FollowSettings(
                        INTERVAL, new BackupChainLimit(Duration.ofDays(1)), Optional.empty(), retention, Set.of()),
                chain.end().end());
    }

    private void write() throws IOException {
        now = now.plus(INTERVAL);
        cluster.write();
    }
}
