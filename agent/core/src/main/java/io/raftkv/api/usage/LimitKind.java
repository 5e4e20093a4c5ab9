package io.raftkv.api.usage;

import java.util.Locale;

/** The limits that a node's clients share. */
public enum LimitKind {
    CONNECTIONS,
    ETCD_CONNECTIONS,
    REQUEST_RATE,
    REQUESTS,
    LOGINS,
    WATCHES,
    RENEWAL_STREAMS,
    SESSIONS,
    LIST_THREADS,
    REQUEST_MEMORY,
    RESPONSE_MEMORY,
    /** The memory of the events and initial states that watchers have not yet read. */
    WATCH_MEMORY,
    /** The memory of the etcd requests that are waiting for another limit. */
    QUEUE_MEMORY;

    /** Returns the name in {@link ReachedLimit#limit}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
