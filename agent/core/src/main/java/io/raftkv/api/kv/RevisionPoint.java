package io.raftkv.api.kv;

/**
 * A revision and its place in the log.
 *
 * @param index a log index. All changes of later entries have higher revisions
 * @param timeMs the leader's timestamp at that index
 */
public record RevisionPoint(long revision, long index, long timeMs) {}
