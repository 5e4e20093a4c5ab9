package io.raftkv.http;

/**
 * The maximum size of a request body.
 *
 * @param reason the text that follows "the most that" in the error message
 */
public record BodySizeLimit(long bytes, String reason) {}
