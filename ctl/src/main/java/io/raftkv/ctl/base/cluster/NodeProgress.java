package io.raftkv.ctl.base.cluster;

import java.util.Optional;

/**
 * What a node says of itself.
 *
 * @param epoch empty when it belongs to no cluster
 * @param applied entries of its log, of all that it has; 0 when it does not tell
 */
public record NodeProgress(Optional<Long> epoch, long applied, long last) {}
