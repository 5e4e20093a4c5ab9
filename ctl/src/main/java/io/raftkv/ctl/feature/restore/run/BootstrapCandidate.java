package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.Optional;

/**
 * The bootstrap settings that a node will use at its next start.
 *
 * @param joiner the join configuration that applies if another node bootstraps
 * @param raftEnabled empty if it could not be read, as is {@code bootstrap}
 */
record BootstrapCandidate(NodeJoinSettings joiner, Optional<Boolean> raftEnabled, Optional<Boolean> bootstrap) {
    boolean bootstraps() {
        return bootstrap.orElse(false) || isAlone();
    }

    boolean isAlone() {
        return !raftEnabled.orElse(true);
    }
}
