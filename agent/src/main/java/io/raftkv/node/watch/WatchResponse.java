package io.raftkv.node.watch;

import java.util.List;
import java.util.Optional;

/**
 * What one delivery says.
 *
 * @param reset whether the content begins anew with it
 * @param bookmark up to which everything is told with it; empty if the next delivery continues its last command, or
 *     the content
 */
public record WatchResponse(boolean reset, List<KeyChangeEvent> changes, Optional<Long> bookmark) {}
