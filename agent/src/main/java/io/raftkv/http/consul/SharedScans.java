package io.raftkv.http.consul;

import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Shares scans among blocking queries for equal listings, because one change wakes all of them. Each listing has at
 * most one running and one queued scan. A query joins the running scan only if that scan's view is recent enough.
 */
final class SharedScans {
    private final TransactionService views;
    /** The latest unfinished scan of each listing. The map and the scans' fields are guarded by this. */
    private final Map<Listing, Scan> latest = new HashMap<>();

    private static final class Scan {
        final CompletableFuture<ListHead> result = new CompletableFuture<>();
        /** A log index that the scan's view is certain to include. */
        long appliedIndex;

        boolean started;
    }

    SharedScans(TransactionService views) {
        this.views = views;
    }

    CompletableFuture<ListHead> head(WorkingMemory memory, Listing listing, ReadConsistency consistency) {
        return views.lookUp(consistency, view -> view.header().applied().index())
                .thenCompose(appliedIndex -> join(memory, listing, appliedIndex));
    }

    private CompletableFuture<ListHead> join(WorkingMemory memory, Listing listing, long appliedIndex) {
        Scan previous;
        Scan scan = new Scan();
        synchronized (this) {
            previous = latest.get(listing);
            if (previous != null && (!previous.started || previous.appliedIndex >= appliedIndex)) {
                previous.appliedIndex = Math.max(previous.appliedIndex, appliedIndex);
                return previous.result;
            }
            scan.appliedIndex = appliedIndex;
            latest.put(listing, scan);
        }
        if (previous == null) {
            run(memory, listing, scan);
        } else {
            previous.result.whenComplete((head, failure) -> run(memory, listing, scan));
        }
        return scan.result;
    }

    private void run(WorkingMemory memory, Listing listing, Scan scan) {
        synchronized (this) {
            scan.started = true;
        }
        views.scan(memory, ReadConsistency.STALE, view -> listing.head(view, memory))
                .whenComplete((head, failure) -> {
                    synchronized (this) {
                        latest.remove(listing, scan);
                    }
                    if (failure == null) {
                        scan.result.complete(head);
                    } else {
                        scan.result.completeExceptionally(failure);
                    }
                });
    }
}
