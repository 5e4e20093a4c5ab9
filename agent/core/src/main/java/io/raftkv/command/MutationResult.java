package io.raftkv.command;

/**
 * The result of one mutation in a write.
 *
 * @param revision the key's revision after the mutation; 0 after a delete
 * @param existed whether the key existed before the mutation
 */
public record MutationResult(long revision, boolean existed) {}
