package io.raftkv.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks etcd watches and reads at old revisions against the complete sequence of changes. */
public final class RevisionHistoryChecker {
    private final NavigableMap<Long, Change> changes = new TreeMap<>();

    /**
     * One key's change.
     *
     * @param version has no value for a deletion
     * @param replaced {@code null} if the key was absent
     */
    public record Change(String key, Outcome.Version version, Outcome.Version replaced) {}

    /** A watch response. Without changes, it reports progress. */
    public record Delivery(long revision, List<Change> changes) {}

    /** The responses that one watch received from one node. */
    public record Watch(String node, String prefix, long after, List<Delivery> deliveries) {}

    /** The keys that a node returned for a revision. */
    public record Listing(String node, String prefix, long revision, Map<String, Outcome.Version> keys) {}

    /** Verifies the sequence itself against the writes and linearizable reads of a history. */
    public RevisionHistoryChecker(List<Change> sequence, List<Operation> operations) {
        Map<String, Outcome.Version> state = new HashMap<>();
        for (Change change : sequence) {
            assertThat(change.replaced()).as("the previous value in %s", change).isEqualTo(state.get(change.key()));
            apply(state, change);
            changes.put(change.version().revision(), change);
        }
        for (Operation operation : operations) {
            if (operation.outcome() instanceof Outcome.Seen seen) {
                seen.versions().forEach(this::requireChange);
            } else if (operation.outcome() instanceof Outcome.Written written
                    && operation.request() instanceof Request.Write write) {
                for (int i = 0; i < write.changes().size(); i++) {
                    Request.Change change = write.changes().get(i);
                    if (change.value() != null && written.revisions().get(i) != 0) {
                        requireChange(
                                change.key(),
                                new Outcome.Version(
                                        change.value(), written.revisions().get(i)));
                    }
                }
            }
        }
    }

    /** Requires the sequence to contain a change that another client has observed. */
    public void requireChange(String key, Outcome.Version version) {
        assertThat(changes.get(version.revision()))
                .as("the change of %s to %s", key, version)
                .isNotNull()
                .extracting(Change::key, Change::version)
                .containsExactly(key, version);
    }

    /**
     * Checks that each response contains exactly the changes since the previous response. An event therefore cannot
     * arrive after a progress notification that covers it.
     */
    public void check(Watch watch) {
        long position = watch.after();
        for (Delivery delivery : watch.deliveries()) {
            String description = "%s up to %d from %s for %s after %d"
                    .formatted(
                            delivery.changes().isEmpty() ? "progress" : "events",
                            delivery.revision(),
                            watch.node(),
                            watch.prefix(),
                            position);
            assertThat(delivery.revision()).as(description).isGreaterThanOrEqualTo(position);
            assertThat(delivery.changes())
                    .as(description)
                    .isEqualTo(between(watch.prefix(), position, delivery.revision()));
            position = delivery.revision();
        }
    }

    public void check(Listing listing) {
        Map<String, Outcome.Version> state = new HashMap<>();
        between(listing.prefix(), 0, listing.revision()).forEach(change -> apply(state, change));
        assertThat(listing.keys())
                .as("%s at %d from %s", listing.prefix(), listing.revision(), listing.node())
                .isEqualTo(state);
    }

    private List<Change> between(String prefix, long after, long last) {
        return changes.subMap(after, false, last, true).values().stream()
                .filter(change -> change.key().startsWith(prefix))
                .toList();
    }

    private static void apply(Map<String, Outcome.Version> state, Change change) {
        state.compute(change.key(), (key, old) -> change.version().value() == null ? null : change.version());
    }
}
