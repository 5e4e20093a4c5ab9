package io.raftkv.node.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the changes for one write to a watcher. */
final class EventBatch {
    /** It takes changes until it has about so many bytes. */
    static final int BYTES = 64 << 10;

    private final WatchSpec subject;
    private final List<KeyChangeEvent> changes = new ArrayList<>();
    private long bytes;
    /** The first that it did not take. */
    private KeyChangeEvent refused;

    EventBatch(WatchSpec subject) {
        this.subject = subject;
    }

    /** @return false if it is full, and did not take the change */
    boolean add(KeyChangeEvent change) {
        if (bytes >= BYTES && (subject.format().isDivisible() || !continues(change))) {
            refused = change;
            return false;
        }
        changes.add(change);
        bytes += change.weight(subject.values());
        return true;
    }

    List<KeyChangeEvent> changes() {
        return changes;
    }

    /** @param offered the revision up to which it was offered all changes */
    long reaches(long offered) {
        if (refused == null) {
            return offered;
        }
        return continues(refused) ? last().revision() : last().bookmark();
    }

    WatchResponse news(long offered) {
        boolean torn = refused != null && continues(refused);
        return new WatchResponse(false, changes, torn ? Optional.empty() : Optional.of(reaches(offered)));
    }

    private boolean continues(KeyChangeEvent next) {
        return next.bookmark() == last().bookmark();
    }

    private KeyChangeEvent last() {
        return changes.get(changes.size() - 1);
    }
}
