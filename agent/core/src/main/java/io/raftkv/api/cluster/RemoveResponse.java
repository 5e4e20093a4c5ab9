package io.raftkv.api.cluster;

/**
 * The response to {@code POST /cluster/remove}.
 *
 * @param voters the number of voters that remain
 * @param tolerates how many of the voters that the leader can reach may still fail
 * @param warning a warning, for example about an even number of voters
 */
public record RemoveResponse(String removed, int voters, int tolerates, String warning) {}
