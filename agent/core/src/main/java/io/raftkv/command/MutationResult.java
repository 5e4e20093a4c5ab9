package io.raftkv.command;

/**
 * @param revision the key's revision after the mutation; 0 after a delete
 * @param existed whether the key existed before it
 */
public record MutationResult(long revision, boolean existed) {}
