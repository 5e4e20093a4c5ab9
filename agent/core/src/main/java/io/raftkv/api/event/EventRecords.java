package io.raftkv.api.event;

import io.raftkv.util.Check;
import java.util.List;

/** The body of {@code POST /cluster/events}, and the contents of {@link #PRESERVED_FILE}. */
public record EventRecords(List<EventRecord> records) {
    /** The file in a restored data directory that holds the records of the cluster that the restore replaced. */
    public static final String PRESERVED_FILE = "events.json";

    public static final String SUBMIT_PATH = "/cluster/events";

    public EventRecords {
        Check.argument(records != null, "'records' is required");
        records = List.copyOf(records);
    }
}
