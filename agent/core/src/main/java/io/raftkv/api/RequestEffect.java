package io.raftkv.api;

/** Indicates whether a failed request may have taken effect. */
public enum RequestEffect {
    /** The request changed nothing and is safe to retry. */
    NONE,
    /** The request may have taken effect, or may still do so. A retry may apply it twice. */
    UNKNOWN
}
