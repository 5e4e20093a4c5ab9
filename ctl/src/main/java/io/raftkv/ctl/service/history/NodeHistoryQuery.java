package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryResolution;
import java.time.Duration;
import java.time.Instant;

/**
 * The resolution and time range of a history request. Times use this machine's clock and are adjusted for each node's
 * clock offset.
 *
 * @param until the exclusive end
 */
public record NodeHistoryQuery(HistoryResolution step, Instant since, Instant until) {
    NodeHistoryQuery shiftedBy(Duration ahead) {
        return new NodeHistoryQuery(step, since.plus(ahead), until.plus(ahead));
    }
}
