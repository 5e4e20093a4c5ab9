package io.raftkv.api.event;

import java.util.List;

/**
 * The response to {@code GET /admin/events}.
 *
 * @param records the records, oldest first, including those that the node has not yet been able to replicate
 * @param gaps the periods in which a size or rate limit was reached
 */
public record EventLogResponse(List<EventRecord> records, List<EventLogGap> gaps) {
    public EventLogResponse {
        records = List.copyOf(records);
        gaps = List.copyOf(gaps);
    }
}
