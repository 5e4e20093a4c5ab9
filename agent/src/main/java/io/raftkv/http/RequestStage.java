package io.raftkv.http;

/** The processing stage of a request, which determines whether the request may have taken effect. */
enum RequestStage {
    /** Nothing has been submitted. A response may report that, but the request must then never be submitted. */
    OPEN,
    /** The request was submitted and may take effect even if no response arrives. */
    HANDED_OVER,
    ANSWERED
}
