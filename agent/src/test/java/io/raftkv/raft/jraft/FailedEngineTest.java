package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.raft.Await;
import io.raftkv.raft.PeerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose files were deleted keeps running after its engine fails, so the failed engine must reject reads. */
final class FailedEngineTest {
    @TempDir
    Path directory;

    @Test
    void shouldConfirmNoReadOnceAFailureIsReported() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        TestMember member = new TestMember(UUID.randomUUID(), data, new PeerAddress("127.0.0.1", FreePorts.next()));
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        member.whenFailed(() -> confirmed.complete(
                Await.result(member.engine().readIndex().handle((index, refusal) -> refusal == null))));
        member.bootstrapAfterTerm(0);
        try {
            Await.until("it leads", member::leads);
            member.putAndWait("key", "value");
            new LocalDisk().deleteTree(data);

            Await.failure(member.put("needs a new segment", "x".repeat(32 << 10)));

            assertThat(Await.result(confirmed)).isFalse();
        } finally {
            member.stop();
        }
    }
}
