package io.raftkv.api.cluster;

/** The response to {@code POST /cluster/transfer}, sent once the new leader has committed an entry in its own term. */
public record TransferResponse(String leader, long term, long durationMs) {}
