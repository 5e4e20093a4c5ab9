package io.raftkv.api.access;

/** The answer to every change of a token. @param revision see {@link TokensResponse} */
public record TokenChangeResponse(String name, long revision) {}
