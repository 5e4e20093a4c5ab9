package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.Optional;

/**
 * What a node is told for its next start.
 *
 * @param joiner what it would do if another one founds
 * @param raftEnabled empty when it could not be read, like {@code bootstrap}
 */
record BootstrapCandidate(NodeJoinSettings joiner, Optional<Boolean> raftEnabled, Optional<Boolean> bootstrap) {
    boolean bootstraps() {
        return bootstrap.orElse(false) || isAlone();
    }

    boolean isAlone() {
        return !raftEnabled.orElse(true);
    }
}
