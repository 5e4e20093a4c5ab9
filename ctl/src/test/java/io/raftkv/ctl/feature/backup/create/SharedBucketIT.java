package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.s3.FakeS3;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.Await;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Continuous backup shares a bucket with a second uploader and with the raftkvctl of release 1.2.0. */
@Tag("release-processes")
final class SharedBucketIT {
    private static final int ROUNDS = 10;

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
    void shouldMakeAnOldVersionsPruneWaitForAnUpload() throws Exception {
        CatalogEntry expired = uploader.chain.first();
        uploader.startChain();
        ProcessBuilder command = oldPrune();
        FutureTask<Process> waiting = new FutureTask<>(() -> {
            s3.takeRequests();
            Process prune = command.start();
            Await.that(
                    "the prune withdraws its lock",
                    KillableCtl.STEP_MAX,
                    () -> s3.takeRequests().stream().anyMatch(request -> request.startsWith("DELETE raftkv/locks/")));
            assertThat(repository.availableEntries()).contains(expired);
            return prune;
        });
        s3.duringFirstUpload(waiting);

        uploader.upload();

        assertSucceeds(waiting.get());
        assertThat(repository.verifiedEntries()).isEqualTo(uploader.chain.archives());
    }

    @Test
    void shouldUploadNothingWhileAnOldVersionsPruneDeletes() throws Exception {
        uploader.startChain();
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        s3.duringFirstDeletion(() -> refusal.set(catchThrowable(uploader::upload)));

        assertSucceeds(oldPrune().start());

        assertThat(refusal.get()).hasMessageContaining("is in use: backup prune");
        uploader.upload();
        assertThat(repository.verifiedEntries()).isEqualTo(uploader.chain.archives());
    }

    @Test
    void shouldGiveUniqueIdsToTwoUploadersThatStartInTheSameSecond() throws Exception {
        ManualUploader second = new ManualUploader(s3.storage(home), home.resolve("second"));
        second.startChain();
        for (int round = 0; round < ROUNDS; round++) {
            FutureTask<Void> concurrent = new FutureTask<>(() -> {
                second.upload();
                return null;
            });
            new Thread(concurrent).start();
            uploader.upload();
            concurrent.get();
        }
        assertThat(repository.verifiedEntries())
                .hasSize(2 * (ROUNDS + 1))
                .containsAll(uploader.chain.archives())
                .containsAll(second.chain.archives());
        uploader.upload();

        assertSucceeds(oldPrune().start());

        assertThat(uploader.isIntact()).isTrue();
        assertSucceeds(oldCtl("repo", "check", "--read-data").start());
    }

    private ProcessBuilder oldPrune() {
        return oldCtl("backup", "prune", "--keep-last", "1", "--yes");
    }

    private ProcessBuilder oldCtl(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(ReleasedAgent.latest().ctl().toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.command().addAll(List.of("--repo", repository.location()));
        builder.environment().keySet().retainAll(Set.of("PATH", "JAVA_HOME"));
        builder.environment().putAll(s3.environment());
        builder.environment().putAll(Map.of("HOME", home.toString(), "TMPDIR", home.toString()));
        return builder;
    }

    private static void assertSucceeds(Process process) throws Exception {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
