package io.raftkv.http.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.http.FakeKv;
import io.raftkv.http.FakeTransactions;
import io.raftkv.limit.Client;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that concurrent Consul queries for the same listing share a scan. The first scan blocks until a test completes
 * {@code disk}, and queries that need newer data share one queued scan.
 */
final class SharedScansTest {
    private final FakeTransactions state = new FakeTransactions(new FakeKv());
    private final SharedScans shared = new SharedScans(state);
    private final CompletableFuture<Void> disk = new CompletableFuture<>();
    private int scans;

    @BeforeEach
    void delayFirstScan() {
        state.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        state.set("a", "");
        state.beforeScan = () -> ++scans == 1 ? disk : CompletableFuture.completedFuture(null);
    }

    @Test
    void shouldShareScansWithoutHidingAnEarlierWrite() {
        var early = List.of(listKeys(""), listKeys(""));
        state.set("b", "");
        var later = listKeys("");
        state.set("c", "");
        var last = listKeys("");

        disk.complete(null);

        assertThat(early).map(CompletableFuture::join).containsOnly("[a]");
        assertThat(List.of(later, last)).map(CompletableFuture::join).containsOnly("[a,b,c]");
        assertThat(scans).isEqualTo(2);
    }

    @Test
    void shouldNotShareBetweenDifferentPermissions() {
        state.set("b", "");
        var queries = List.of(listKeys(""), listKeys("b"));

        disk.complete(null);

        assertThat(queries).map(CompletableFuture::join).containsExactly("[a,b]", "[b]");
    }

    @Test
    void shouldScanAgainAfterFailure() {
        disk.completeExceptionally(new ApiException(ErrorCode.TIMEOUT, "injected"));

        assertThat(listKeys("")).isCompletedExceptionally();
        assertThat(listKeys("")).isCompletedWithValue("[a]");
    }

    private CompletableFuture<String> listKeys(String readablePrefix) {
        Listing listing = new PrefixListing(Bytes.EMPTY, List.of(Bytes.utf8(readablePrefix)), Optional.of("/"), null);
        return shared.head(WorkingMemory.unlimited(Client.UNKNOWN), listing, ReadConsistency.LINEARIZABLE)
                .thenApply(head -> head.chunk().content().toUtf8().replace("\"", ""));
    }
}
