package io.raftkv.http;

import io.raftkv.api.usage.LimitKind;
import io.raftkv.config.MemoryBudget;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.SharedLimit;

/**
 * The limits that the requests of all three APIs share.
 *
 * @param memberRequests further requests of members and administrators, once {@code requests} is exhausted
 * @param controlRequests further renewals and requests for cluster management
 * @param logins etcd logins, which need no credentials and therefore must not use up {@code requests}
 * @param watches watches and other requests that wait for a change
 * @param workingMemory the {@link io.raftkv.limit.WorkingMemory} of all requests, for which every API waits
 * @param responseMemory large responses that their clients have not yet read
 * @param queueMemory requests that are waiting for one of the other limits
 */
public record ServerLimits(
        SharedLimit requests,
        SharedLimit memberRequests,
        SharedLimit controlRequests,
        SharedLimit logins,
        SharedLimit watches,
        SharedLimit renewalStreams,
        SharedLimit requestMemory,
        SharedLimit workingMemory,
        SharedLimit responseMemory,
        SharedLimit queueMemory) {
    /** Enough for four followers, each forwarding on all of its connections. */
    public static final int RESERVED_FOR_MEMBERS = 1024;

    public static final int RESERVED_FOR_CONTROL = 256;

    /** Applies regardless of {@code limits.max_connections}. */
    private static final int REQUESTS_MAX = 4096;

    /** One connection can start this many RPCs at once. */
    private static final int LOGINS_MAX = 512;

    private static final int RENEWAL_STREAMS_MIN = 1024;
    private static final long REQUEST_MEMORY_MIN_BYTES = 64L << 20;

    /**
     * Sizes the limits. The memory for request bodies shrinks if single bodies may be large, to leave space for their copies.
     *
     * @param connectionsMax {@code limits.max_connections}
     * @param streamsMax {@code watch.max_streams}
     */
    public static ServerLimits of(
            int connectionsMax, int streamsMax, long requestBytesMax, long heapBytes, LimitLog log) {

        int requestsMax = Math.min(connectionsMax, REQUESTS_MAX);
        String tooManyRequests =
                "more than " + requestsMax + " requests at once (limits.max_connections = " + connectionsMax + ")";
        long requestMemory = Math.max(
                heapBytes / 8,
                Math.min(REQUEST_MEMORY_MIN_BYTES, MemoryBudget.heapShare(heapBytes) - 2 * requestBytesMax));
        long responseMemory = Math.max(heapBytes / 8, 4 * requestBytesMax);
        return new ServerLimits(
                limit(LimitKind.REQUESTS, requestsMax, tooManyRequests, log),
                limit(LimitKind.REQUESTS, RESERVED_FOR_MEMBERS, tooManyRequests, log),
                limit(LimitKind.REQUESTS, RESERVED_FOR_CONTROL, tooManyRequests, log),
                limit(LimitKind.LOGINS, LOGINS_MAX, "too many clients are logging in at once", log),
                limit(
                        LimitKind.WATCHES,
                        streamsMax,
                        "more than watch.max_streams = " + streamsMax + " watches and waiting requests",
                        log),
                limit(
                        LimitKind.RENEWAL_STREAMS,
                        Math.max(streamsMax, RENEWAL_STREAMS_MIN),
                        "too many streams are renewing leases",
                        log),
                limit(
                        LimitKind.REQUEST_MEMORY,
                        requestMemory,
                        "too many request bodies are being received at once",
                        log),
                SharedLimit.unreported(heapBytes / 4, heapBytes / 16),
                // This reserve is larger, so that it can hold a whole page of a list.
                new SharedLimit(
                        LimitKind.RESPONSE_MEMORY,
                        responseMemory,
                        responseMemory / 3,
                        "too many large responses are waiting for slow clients",
                        log),
                limit(LimitKind.QUEUE_MEMORY, heapBytes / 8, "too many requests are waiting for their turn", log));
    }

    /** Returns the usual reserve above a limit. */
    public static long reserveAbove(long max) {
        return max / 8;
    }

    private static SharedLimit limit(LimitKind kind, long max, String rejection, LimitLog log) {
        return new SharedLimit(kind, max, reserveAbove(max), rejection, log);
    }
}
