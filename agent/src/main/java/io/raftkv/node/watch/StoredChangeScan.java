package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a watcher's next response from the revision history. Each instance is used once. */
final class StoredChangeScan {
    /** Keeps each scan short if few changes are in the watched range. */
    private static final int SCANNED_MAX = 10_000;

    private final KeySpaceReader view;
    private final WatchSpec spec;
    private final EventBatch batch;
    private final long startNanos;
    /** The current command's changes in the range. They become events once the command's last revision is known. */
    private final List<ChangeRecord> command = new ArrayList<>();

    private long scannedRevision;
    private int scanned;
    private boolean complete = true;

    StoredChangeScan(KeySpaceReader view, WatchSpec spec, long startNanos) {
        this.view = view;
        this.spec = spec;
        this.batch = new EventBatch(spec);
        this.startNanos = startNanos;
    }

    /**
     * Returns the first changes in (after, upTo], or empty if some have been compacted.
     *
     * @param upTo a revision at the end of a command
     */
    Optional<PreparedResponse> read(long after, long upTo) {
        if (after + 1 < RevisionsRecord.read(view).orElseThrow().floor()) {
            return Optional.empty();
        }
        ChangeRecord.scan(view, after, upTo, this::visit);
        if (complete) {
            addCommand();
        }
        return Optional.of(PreparedResponse.of(spec, batch, complete ? upTo : scannedRevision));
    }

    private boolean visit(ChangeRecord change) {
        if (change.first() && (!addCommand() || scanned >= SCANNED_MAX)) {
            complete = false;
            return false;
        }
        scanned++;
        scannedRevision = change.revision();
        if (spec.range().contains(change.key())) {
            command.add(change);
        }
        return true;
    }

    private boolean addCommand() {
        boolean fits = command.stream().allMatch(change -> batch.add(event(change)));
        command.clear();
        return fits;
    }

    private KeyChangeEvent event(ChangeRecord change) {
        StoredValue stored = change.loadAfter(view);
        KeyChangeKind kind = KeyChangeKind.of(stored == null ? null : stored.value(), change.cause());
        return new KeyChangeEvent(
                change.revision(),
                change.previous(),
                scannedRevision,
                startNanos,
                kind,
                change.key(),
                kind == KeyChangeKind.PUT && spec.values() ? stored.value() : Bytes.EMPTY,
                spec.format().needsStoredValues() ? stored : null,
                spec.format().needsReplacedValues() ? change.loadBefore(view) : null);
    }
}
