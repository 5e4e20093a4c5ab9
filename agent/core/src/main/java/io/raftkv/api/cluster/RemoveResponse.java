package io.raftkv.api.cluster;

/**
 * @param voters left after the removal
 * @param tolerates voters that may still fail, of those that answer the leader
 * @param warning e.g. an even number of voters
 */
public record RemoveResponse(String removed, int voters, int tolerates, String warning) {}
