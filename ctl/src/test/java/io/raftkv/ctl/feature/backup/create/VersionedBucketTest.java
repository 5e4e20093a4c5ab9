package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.s3.FakeS3;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Continuous backup into a bucket in which deletions leave delete markers. */
final class VersionedBucketTest {
    @TempDir
    private Path home;

    private FakeS3 s3;
    private Repository repository;
    private ManualUploader uploader;

    @BeforeEach
    void start() throws IOException {
        s3 = new FakeS3();
        repository = Repository.init(s3.storage(home), Optional.empty(), Optional.empty(), Instant.now());
        uploader = new ManualUploader(s3.storage(home), home.resolve("data"));
        uploader.startChain();
    }

    @AfterEach
    void stop() {
        s3.close();
    }

    @Test
    void shouldScanAConstantNumberOfDeleteMarkersAsTheRepositoryAges() throws IOException {
        List<Integer> skipped = new ArrayList<>();
        for (int day = 0; day < 3; day++) {
            uploader.now = uploader.now.plus(Duration.ofDays(1));
            uploader.startChain();
            uploader.prune(Optional.empty());
            s3.takeSkippedDeleteMarkers();

            uploader.upload();
            CatalogEntry small = uploader.chain.end();
            uploader.merge();
            assertThat(uploader.isIntact()).isTrue();
            uploader.prune(Optional.empty());

            skipped.add(s3.takeSkippedDeleteMarkers());
            assertThat(repository.availableEntries())
                    .containsAll(uploader.chain.archives())
                    .doesNotContain(small);
        }
        assertThat(skipped).containsOnly(skipped.get(0));
        assertThat(uploader.warnings).isEmpty();
    }

    @Test
    void shouldKeepAMergedArchiveThatAMachineWithASlowClockHasContinued() throws IOException {
        uploader.prune(Optional.empty());
        uploader.upload();
        FakeFollowedCluster cluster = new FakeFollowedCluster(home.resolve("other"));
        cluster.applied = uploader.chain.end().last().index();
        cluster.write();
        Clock slow = Clock.fixed(uploader.now.minus(Duration.ofMinutes(30)), ZoneOffset.UTC);
        BackupChain manual;
        try (RepositoryLock lock = repository.lockShared("backup create", warning -> {})) {
            manual = new ChainWriter(
                            repository, lock, Optional.empty(), cluster, slow, step -> BackupProgressListener.NONE)
                    .extend(uploader.chain, Optional.empty());
        }

        uploader.merge();
        uploader.prune(Optional.empty());

        assertThat(repository.verifiedEntries()).containsAll(manual.archives());
    }

    @Test
    void shouldApplyRetentionAfterEachFullBackupAndEverySixHours() throws IOException {
        Optional<BackupRetentionPolicy> twoHours = Optional.of(new BackupRetentionPolicy(0, 2, 0, 0, 0));
        CatalogEntry first = uploader.chain.first();
        uploader.prune(twoHours);
        for (int chains = 0; chains < 2; chains++) {
            uploader.now = uploader.now.plus(Duration.ofHours(2));
            uploader.startChain();
        }
        uploader.upload();
        uploader.prune(twoHours);
        assertThat(repository.availableEntries()).hasSize(3).doesNotContain(first);

        uploader.now = uploader.now.plus(Duration.ofHours(6));
        uploader.upload();
        uploader.prune(twoHours);
        assertThat(repository.availableEntries()).isEqualTo(uploader.chain.archives());
    }

    @Test
    void shouldContinueAndNameThePermissionIfVersionsCannotBeDeleted() throws IOException {
        s3.denyVersionDeletion();

        uploader.upload();
        uploader.prune(Optional.empty());

        assertThat(repository.holders()).isEmpty();
        assertThat(uploader.warnings)
                .singleElement()
                .asString()
                .contains("s3:DeleteObjectVersion on backups/raftkv/locks/*");
    }
}
