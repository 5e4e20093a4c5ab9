package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests the behavior that every {@link RepositoryStorage} backend must provide. */
public abstract class RepositoryStorageContract {
    protected static final String ARCHIVE = "b-20261122T020001Z.tar.gz";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String LOCK = "locks/one.json";
    private static final int CLIENTS = 6;
    private static final int ROUNDS = 8;
    /** Larger than the chunk size of any backend. */
    private static final int LARGE_BYTES = 9_000_001;

    /** Opens this test's storage as a new, independent client. The storage is initially empty. */
    protected abstract RepositoryStorage user() throws Exception;

    /** Creates the leftovers of a process that was killed while it uploaded this archive. */
    protected abstract void leavePartialUpload(String archive) throws Exception;

    /** Stages, uploads and publishes an archive with the given content. */
    static void add(RepositoryStorage storage, String archive, byte[] bytes) throws IOException {
        Files.write(storage.stage(archive), bytes);
        storage.uploadStaged(archive);
        storage.publish(archive);
        storage.discard(archive);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static List<String> names(RepositoryStorage storage, String directory) throws IOException {
        return storage.list(directory).stream().map(StorageItem::name).toList();
    }

    private static Instant modified(RepositoryStorage storage) throws IOException {
        return storage.list("locks").get(0).modified();
    }

    static <T> List<T> atOnce(List<Callable<T>> tasks) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> each : threads.invokeAll(tasks)) {
                results.add(each.get());
            }
            return results;
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void shouldMakeWritesVisibleToOtherClients() throws Exception {
        RepositoryStorage storage = user();
        assertThat(storage.list("")).isEmpty();
        assertThat(storage.list("catalogue")).isEmpty();
        assertThat(storage.read("catalogue/b.json")).isEmpty();

        storage.put("catalogue/b.json", bytes("a longer text"));
        storage.put("catalogue/b.json", bytes("short"));
        storage.put("catalogue/a.json", new byte[0]);
        storage.put("mark.json", bytes("at the top"));

        RepositoryStorage other = user();
        assertThat(other.read("catalogue/b.json")).contains(bytes("short"));
        assertThat(other.read("catalogue/a.json")).contains(new byte[0]);
        assertThat(other.list("catalogue"))
                .extracting(StorageItem::name, StorageItem::sizeBytes)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("a.json", 0L),
                        org.assertj.core.groups.Tuple.tuple("b.json", 5L));
        assertThat(other.list(""))
                .extracting(StorageItem::name, StorageItem::directory)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("catalogue", true),
                        org.assertj.core.groups.Tuple.tuple("mark.json", false));
        assertThat(other.delete("catalogue/b.json")).isTrue();
        assertThat(storage.delete("catalogue/b.json")).isFalse();
        assertThat(names(storage, "catalogue")).containsExactly("a.json");
    }

    @Test
    void shouldLetAtMostOneConcurrentCreateSucceed() throws Exception {
        List<RepositoryStorage> clients = new ArrayList<>();
        for (int user = 0; user < CLIENTS; user++) {
            clients.add(user());
        }
        int roundsWithWinner = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String name = "incoming/b-" + round + ".json";
            List<Callable<String>> attempts = new ArrayList<>();
            for (int user = 0; user < CLIENTS; user++) {
                String content = "user " + user;
                RepositoryStorage storage = clients.get(user);
                attempts.add(() -> storage.create(name, bytes(content)) ? content : "");
            }
            List<String> winners = atOnce(attempts).stream()
                    .filter(content -> !content.isEmpty())
                    .toList();

            assertThat(winners).as("round %s", round).hasSizeLessThanOrEqualTo(1);
            if (!winners.isEmpty()) {
                roundsWithWinner++;
                assertThat(clients.get(0).create(name, bytes("late"))).isFalse();
                assertThat(clients.get(1).read(name)).contains(bytes(winners.get(0)));
            }
        }
        assertThat(roundsWithWinner).isPositive();
    }

    @Test
    void shouldUpdateModificationTimeOnRefresh() throws Exception {
        RepositoryStorage storage = user();
        storage.create(LOCK, bytes("held"));
        Instant first = modified(storage);

        Await.that("the storage's clock to advance", TIMEOUT, () -> {
            assertThat(storage.refresh(LOCK, bytes("held"))).isTrue();
            return modified(storage).isAfter(first);
        });
        assertThat(storage.read(LOCK)).contains(bytes("held"));
    }

    /** The holder must detect that its lock was revoked, and a refresh must not recreate the lock. */
    @Test
    void shouldNotRecreateRevokedLockOnRefresh() throws Exception {
        RepositoryStorage holder = user();
        RepositoryStorage other = user();
        for (int round = 0; round < ROUNDS; round++) {
            assertThat(holder.create(LOCK, bytes("held"))).isTrue();
            AtomicBoolean revoked = new AtomicBoolean();
            atOnce(List.<Callable<Boolean>>of(
                    () -> {
                        while (holder.refresh(LOCK, bytes("held"))) {
                            Thread.onSpinWait();
                        }
                        return revoked.get();
                    },
                    () -> {
                        revoked.set(true);
                        return other.revoke(LOCK);
                    }));

            assertThat(revoked).isTrue();
            assertThat(other.list("locks")).as("round %s", round).isEmpty();
            assertThat(other.read(LOCK)).isEmpty();
            assertThat(holder.refresh(LOCK, bytes("held"))).isFalse();
            assertThat(other.list("locks")).isEmpty();
        }
        assertThat(other.revoke(LOCK)).isFalse();
    }

    @Test
    void shouldRoundTripArchiveBytes() throws Exception {
        byte[] large = new byte[LARGE_BYTES];
        new Random(1).nextBytes(large);

        add(user(), ARCHIVE, large);

        RepositoryStorage other = user();
        assertThat(other.list("").stream().filter(item -> item.name().equals(ARCHIVE)))
                .singleElement()
                .satisfies(item -> assertThat(item.sizeBytes()).isEqualTo(LARGE_BYTES));
        assertThat(Files.readAllBytes(other.file(ARCHIVE))).isEqualTo(large);
        other.release(ARCHIVE);
        assertThat(Files.readAllBytes(other.file(ARCHIVE))).isEqualTo(large);
    }

    @Test
    void shouldShowAnArchiveOnceItIsPublished() throws Exception {
        RepositoryStorage storage = user();
        Files.write(storage.stage(ARCHIVE), bytes("whole"));
        storage.uploadStaged(ARCHIVE);
        assertThat(names(user(), "")).doesNotContain(ARCHIVE);

        storage.publish(ARCHIVE);

        assertThat(names(user(), "")).contains(ARCHIVE);
        storage.discard(ARCHIVE);
        assertThat(names(user(), "")).contains(ARCHIVE);
    }

    @Test
    void shouldNeverReplaceAnArchive() throws Exception {
        add(user(), ARCHIVE, bytes("the first one"));
        RepositoryStorage late = user();
        Files.write(late.stage(ARCHIVE), bytes("another"));
        late.uploadStaged(ARCHIVE);

        assertThatThrownBy(() -> late.publish(ARCHIVE)).isInstanceOf(FileAlreadyExistsException.class);

        late.discard(ARCHIVE);
        assertThat(user().file(ARCHIVE)).hasBinaryContent(bytes("the first one"));
        assertThat(user().list("incoming")).isEmpty();
    }

    @Test
    void shouldHideAndDiscardPartialUpload() throws Exception {
        leavePartialUpload(ARCHIVE);
        RepositoryStorage next = user();
        assertThat(names(next, "")).doesNotContain(ARCHIVE);

        next.discard(ARCHIVE);

        assertThat(next.list("incoming")).isEmpty();
        add(next, ARCHIVE, bytes("whole"));
        assertThat(user().file(ARCHIVE)).hasBinaryContent(bytes("whole"));
    }

    @Test
    void shouldReportMissingArchive() throws Exception {
        RepositoryStorage storage = user();

        assertThatThrownBy(() -> Files.size(storage.file(ARCHIVE)))
                .isInstanceOf(java.nio.file.NoSuchFileException.class)
                .hasMessageContaining(ARCHIVE);
        storage.discard(ARCHIVE);
    }
}
