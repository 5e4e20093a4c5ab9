package io.raftkv.http;

/** How an endpoint is run. */
public enum EndpointExecution {
    /** On the thread that read the request: it only starts something. */
    IN_PLACE,
    /** On a thread of the pool: it may compute for a millisecond or look at the disk. */
    IN_POOL,
    /** In place, at any load: how an operator finds out about the load. */
    PROBE
}
