package io.raftkv.http.endpoint;

import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionPoint;
import io.raftkv.api.kv.StoredChange;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.node.revision.RevisionErrors;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads one page of {@code GET /changes} from the revision history. Each instance is used once. */
final class ChangePageScan {
    /** Keeps each request short if few changes are in the range. */
    private static final int SCANNED_MAX = 100_000;

    private static final int KEY_BYTES_MAX = 1 << 20;

    private final KeyRange range;
    private final int limit;
    private final List<StoredChange> changes = new ArrayList<>();
    private int scanned;
    private long keyBytes;
    private long scannedRevision;
    private boolean hasMore;

    ChangePageScan(KeyRange range, int limit) {
        this.range = range;
        this.limit = limit;
    }

    /**
     * @param after empty to start after the oldest readable revision
     * @throws io.raftkv.api.ApiException one of the {@link RevisionErrors}
     */
    ChangesResponse read(KeySpaceReader view, Optional<Long> after) {
        RevisionsRecord history = RevisionsRecord.read(view).orElseThrow(RevisionErrors::notEnabled);
        StateHeader header = view.header();
        long start = after.orElse(history.floor());
        if (start < history.floor()) {
            throw RevisionErrors.compacted(start, history.floor());
        }
        if (start > header.revision()) {
            throw RevisionErrors.future(start, header.revision());
        }
        ChangeRecord.scan(view, start, header.revision(), this::visit);
        return new ChangesResponse(
                changes,
                hasMore,
                hasMore ? scannedRevision : header.revision(),
                after.isEmpty() ? oldest(view, history) : null,
                new RevisionPoint(header.revision(), header.applied().index(), header.stampMillis()));
    }

    /** The recorded gap covers only removed changes, but changes up to the floor may still be stored. */
    private static RevisionPoint oldest(KeySpaceReader view, RevisionsRecord history) {
        RevisionPoint[] oldest = {new RevisionPoint(history.floor(), history.gapIndex(), history.gapMillis())};
        ChangeRecord.scan(view, history.prunedBelow() - 1, history.floor(), change -> {
            if (change.index() > oldest[0].index()) {
                oldest[0] = new RevisionPoint(history.floor(), change.index(), change.stampMillis());
            }
            return true;
        });
        return oldest[0];
    }

    private boolean visit(ChangeRecord change) {
        if (changes.size() == limit || scanned == SCANNED_MAX || keyBytes >= KEY_BYTES_MAX) {
            hasMore = true;
            return false;
        }
        scanned++;
        scannedRevision = change.revision();
        if (range.contains(change.key())) {
            keyBytes += change.key().length();
            Optional<String> text = TextOrBase64Codec.text(change.key());
            changes.add(new StoredChange(
                    change.deleted() ? "delete" : "put",
                    text.orElseGet(() -> TextOrBase64Codec.base64(change.key())),
                    text.isPresent() ? null : TextOrBase64Codec.BASE64,
                    change.revision(),
                    change.previous() == 0 ? null : change.previous(),
                    change.index(),
                    change.stampMillis(),
                    change.cause() == null ? null : change.cause().name().toLowerCase(Locale.ROOT)));
        }
        return true;
    }
}
