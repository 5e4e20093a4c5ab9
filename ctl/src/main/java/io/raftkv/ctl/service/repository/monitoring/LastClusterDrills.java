package io.raftkv.ctl.service.repository.monitoring;

/**
 * A cluster's most recent successful and failed drills.
 *
 * @param good the last successful drill, or {@code null}
 * @param failed the last failed drill, or {@code null}
 */
public record LastClusterDrills(RecordedDrill good, RecordedDrill failed) {
    static final LastClusterDrills NONE = new LastClusterDrills(null, null);

    LastClusterDrills with(LastClusterDrills other) {
        return new LastClusterDrills(later(good, other.good), later(failed, other.failed));
    }

    private static RecordedDrill later(RecordedDrill known, RecordedDrill drill) {
        boolean older = known != null
                && (drill == null
                        || known.outcome().atMillis() > drill.outcome().atMillis());
        return older ? known : drill;
    }
}
