package io.raftkv.linearizability;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps revisions to writes and back, as far as the responses in a history report them. The values of each key are
 * unique, so a key and a value identify a write.
 */
final class WriteRevisions {
    private final Map<Long, WriteId> writesByRevision = new HashMap<>();
    private final Map<WriteId, Report> revisions = new HashMap<>();
    private String contradiction;

    /** Identifies one write to one key. */
    record WriteId(String key, String value) {}

    private record Report(long revision, Operation source) {}

    WriteRevisions(List<Operation> history) {
        for (Operation operation : history) {
            if (operation.outcome() instanceof Outcome.Seen seen) {
                seen.versions()
                        .forEach((key, version) ->
                                record(new WriteId(key, version.value()), version.revision(), operation));
            } else if (operation.outcome() instanceof Outcome.Written written
                    && operation.request() instanceof Request.Write write) {
                for (int i = 0; i < written.revisions().size(); i++) {
                    Request.Change change = write.changes().get(i);
                    if (change.value() != null) {
                        record(
                                new WriteId(change.key(), change.value()),
                                written.revisions().get(i),
                                operation);
                    }
                }
            }
        }
    }

    /** Describes the first revision that was reported for two writes, or the first write that has two revisions. */
    Optional<String> contradiction() {
        return Optional.ofNullable(contradiction);
    }

    /** Returns the write that has the revision, or {@code null} if no response reported it. */
    WriteId writeAt(long revision) {
        return writesByRevision.get(revision);
    }

    /** Returns the write's revision, or 0 if no response reported it. */
    long revision(String key, String value) {
        Report reported = revisions.get(new WriteId(key, value));
        return reported == null ? 0 : reported.revision();
    }

    private void record(WriteId writeId, long revision, Operation source) {
        if (revision == 0) {
            return;
        }
        Report before = revisions.putIfAbsent(writeId, new Report(revision, source));
        WriteId other = writesByRevision.putIfAbsent(revision, writeId);
        if (contradiction != null) {
            return;
        }
        if (before != null && before.revision() != revision) {
            contradiction = "the write " + writeId.key() + "=" + writeId.value() + " has two revisions:\n"
                    + before.source().describe(source.invoked()) + "\n" + source.describe(source.invoked());
        } else if (other != null && !other.equals(writeId)) {
            contradiction = "revision " + revision + " belongs to two writes:\n"
                    + revisions.get(other).source().describe(source.invoked()) + "\n"
                    + source.describe(source.invoked());
        }
    }
}
