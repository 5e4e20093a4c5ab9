package io.raftkv.node.watch;

import java.util.List;
import java.util.Optional;

/**
 * The contents of one delivery to a watcher.
 *
 * @param reset whether this response starts a new initial state
 * @param bookmark the revision up to which all changes have been delivered, or empty if the next delivery continues the
 *     last command or the initial state
 */
public record WatchResponse(boolean reset, List<KeyChangeEvent> changes, Optional<Long> bookmark) {}
