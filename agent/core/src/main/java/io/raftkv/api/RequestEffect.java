package io.raftkv.api;

/** What an error tells a client about the effect of its request. */
public enum RequestEffect {
    /** The request changed nothing. It can be repeated. */
    NONE,
    /** The request may have taken effect, or may still do so. If it is repeated, it may happen twice. */
    UNKNOWN
}
