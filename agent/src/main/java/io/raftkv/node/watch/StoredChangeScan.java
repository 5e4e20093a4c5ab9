package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Reads changes from the revision history, as {@link WatchBuffer#read} does from memory. Each instance is used once. */
final class StoredChangeScan {
    /** Keeps each scan short if few changes are in the watched ranges. */
    static final int SCANNED_MAX = 10_000;

    private final KeySpaceReader view;
    private final boolean needsReplacedValues;
    private final long startNanos;
    private final Predicate<Bytes> keyFilter;
    private final Predicate<KeyChangeEvent> visitor;
    /** The current command's changes. They become events once the command's last revision is known. */
    private final List<ChangeRecord> command = new ArrayList<>();

    private long scannedRevision;
    private int scanned;
    private boolean complete = true;

    StoredChangeScan(
            KeySpaceReader view,
            boolean needsReplacedValues,
            long startNanos,
            Predicate<Bytes> keyFilter,
            Predicate<KeyChangeEvent> visitor) {
        this.view = view;
        this.needsReplacedValues = needsReplacedValues;
        this.startNanos = startNanos;
        this.keyFilter = keyFilter;
        this.visitor = visitor;
    }

    /**
     * Visits the first changes to matching keys in (after, upTo], until the visitor returns false.
     *
     * @param upTo a revision whose command is read to its end
     * @return the revision that the scan reached, which is {@code after} if changes have been compacted
     */
    long read(long after, long upTo) {
        if (after + 1 < RevisionsRecord.read(view).orElseThrow().floor()) {
            return after;
        }
        ChangeRecord.scan(
                view, after, Long.MAX_VALUE, change -> !(change.first() && change.revision() > upTo) && visit(change));
        visitCommand();
        return complete ? upTo : scannedRevision;
    }

    private boolean visit(ChangeRecord change) {
        if (change.first() && (!visitCommand() || scanned >= SCANNED_MAX)) {
            complete = false;
            return false;
        }
        scanned++;
        scannedRevision = change.revision();
        return command.add(change);
    }

    private boolean visitCommand() {
        boolean more =
                command.stream().allMatch(change -> !keyFilter.test(change.key()) || visitor.test(event(change)));
        command.clear();
        return more;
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
                kind == KeyChangeKind.PUT ? stored.value() : Bytes.EMPTY,
                stored,
                needsReplacedValues ? change.loadBefore(view) : null);
    }
}
