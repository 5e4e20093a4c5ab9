package io.raftkv.http;

enum RequestStage {
    /** Nothing was done yet. An answer may say so, but then the request must not be handed over any more. */
    OPEN,
    /** From here on, the request may take effect even if no answer comes. */
    HANDED_OVER,
    ANSWERED
}
