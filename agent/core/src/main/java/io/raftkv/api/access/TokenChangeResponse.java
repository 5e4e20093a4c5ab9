package io.raftkv.api.access;

/**
 * The response to any request that changes a token.
 *
 * @param revision see {@link TokensResponse}
 */
public record TokenChangeResponse(String name, long revision) {}
