package io.raftkv.http;

/** The execution mode of an endpoint. */
public enum EndpointExecutionMode {
    /** Runs on the thread that read the request. The endpoint must only start asynchronous work. */
    IN_PLACE,
    /** Runs on a pool thread. The endpoint may compute for about a millisecond or access the disk. */
    IN_POOL,
    /** Runs in place and is exempt from load shedding, so that operators can diagnose an overload. */
    PROBE
}
