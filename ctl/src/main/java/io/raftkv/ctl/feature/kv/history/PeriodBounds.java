package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.RestoreTarget;

/**
 * A requested period, as two points. Indexes refer to the latest epoch.
 *
 * @param before the point just before the period's first change
 * @param after the point just after the period's last change
 */
record PeriodBounds(RestoreTarget before, RestoreTarget after) {
    boolean usesTime() {
        return before instanceof RestoreTarget.AtTime || after instanceof RestoreTarget.AtTime;
    }
}
