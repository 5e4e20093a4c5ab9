package io.raftkv.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the changes for one write to a watcher. */
final class EventBatch {
    /** The approximate size at which the batch is full. */
    static final int TARGET_BYTES = 64 << 10;

    private final WatchSpec watchSpec;
    private final List<KeyChangeEvent> changes = new ArrayList<>();
    private long bytes;
    /** The first change that did not fit. */
    private KeyChangeEvent firstRejected;

    EventBatch(WatchSpec watchSpec) {
        this.watchSpec = watchSpec;
    }

    /** @return false if the batch is full and the change was not added */
    boolean add(KeyChangeEvent change) {
        if (bytes >= TARGET_BYTES && tryEndBefore(change)) {
            return false;
        }
        changes.add(change);
        bytes += change.estimatedBytes(watchSpec.values());
        return true;
    }

    /** @return false if the batch is empty, or would end within a command that its format cannot split */
    boolean tryEndBefore(KeyChangeEvent change) {
        if (changes.isEmpty() || (isSameCommand(change) && !watchSpec.format().isSplittable())) {
            return false;
        }
        firstRejected = change;
        return true;
    }

    List<KeyChangeEvent> changes() {
        return changes;
    }

    /** @param offered the revision up to which all changes were offered to this batch */
    long coveredRevision(long offered) {
        if (firstRejected == null) {
            return offered;
        }
        return isSameCommand(firstRejected) ? last().revision() : last().bookmark();
    }

    WatchResponse toResponse(long offered) {
        boolean splitsCommand = firstRejected != null && isSameCommand(firstRejected);
        return new WatchResponse(
                false, changes, splitsCommand ? Optional.empty() : Optional.of(coveredRevision(offered)));
    }

    private boolean isSameCommand(KeyChangeEvent next) {
        return next.bookmark() == last().bookmark();
    }

    private KeyChangeEvent last() {
        return changes.get(changes.size() - 1);
    }
}
