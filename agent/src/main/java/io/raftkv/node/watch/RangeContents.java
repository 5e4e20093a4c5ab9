package io.raftkv.node.watch;

import java.util.List;

/**
 * The keys in a range at one revision.
 *
 * @param revision the revision of the state that was read
 * @param whole false if a limit was reached
 */
public record RangeContents(long revision, List<KeyChangeEvent> keys, boolean whole) {}
