package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.StoredChange;
import io.raftkv.command.KeyRange;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.cluster.AgentVersions;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Reads the history of named keys from the cluster's revision history. Unlike a {@link KeyHistoryReader}, it copies and
 * replays nothing, so its cost does not depend on the size of the store.
 *
 * @param limit the number of most recent changes to show
 */
record RevisionKeyHistoryReader(AgentClient client, KeyHistoryQuery query, int limit) {
    /** The revision history never spans a restore, so any one epoch will do. */
    static final long EPOCH = 0;

    /** Earlier agents do not tell an expiry from a client's delete. */
    private static final String VERSION_MIN = "2.0.0";

    /**
     * Returns empty if the caller must read the backups and WALs instead.
     *
     * @param acceptsGap whether the history may start after the period does, provided that it has a change to show
     */
    Optional<KeyHistoryBuffer> tryRead(boolean acceptsGap) {
        try {
            return AgentVersions.isOlder(client.version().version(), VERSION_MIN) ? Optional.empty() : read(acceptsGap);
        } catch (CtlException e) {
            if (e.exitCode() == ExitCode.INTERRUPTED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Optional<KeyHistoryBuffer> read(boolean acceptsGap) {
        RevisionsClient history = new RevisionsClient(client);
        KeyRange range = query.selection().span();
        ChangesResponse page = history.changes(range, Optional.empty());
        long present = page.current().revision();
        Instant start = Instant.ofEpochMilli(page.oldest().timeMs());
        boolean hasGap = !start.isBefore(query.since());
        if (hasGap && !acceptsGap) {
            return Optional.empty();
        }
        KeyHistoryBuffer buffer = new KeyHistoryBuffer(limit);
        if (hasGap) {
            buffer.add(new KeyHistoryGap(
                    query.since(),
                    start,
                    "the revision history starts here; to read the backups and WALs too, add --since 1d"));
        }
        // Only the changes that stay within the limit need their values.
        Deque<StoredChange> latest = new ArrayDeque<>();
        while (true) {
            page.changes().stream().filter(this::isSelected).forEach(latest::add);
            while (latest.size() > limit) {
                add(buffer, latest.remove(), Optional.empty());
            }
            if (page.nextAfter() >= present) {
                break;
            }
            page = history.changes(range, Optional.of(page.nextAfter()));
        }
        latest.forEach(change -> add(buffer, change, valueAfter(change)));
        return hasGap && latest.isEmpty() ? Optional.empty() : Optional.of(buffer);
    }

    private boolean isSelected(StoredChange change) {
        return change.timeMs() >= query.since().toEpochMilli()
                && (query.untilNow() || change.timeMs() <= query.until().toEpochMilli())
                && query.selection().contains(RevisionPeriodLocator.keyOf(change));
    }

    private Optional<StoredEntry> valueAfter(StoredChange change) {
        return change.op().equals("delete")
                ? Optional.empty()
                : Optional.of(
                        client.readAt(RevisionPeriodLocator.keyOf(change).unsafeArray(), change.revision(), false));
    }

    private void add(KeyHistoryBuffer buffer, StoredChange change, Optional<StoredEntry> after) {
        buffer.add(
                KeyEvent.of(change, after, query.valueBytes()), Optional.of(new UndoPoint(EPOCH, change.index() - 1)));
    }
}
