package io.raftkv.ctl.base.client;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;

/** Checks the cluster tag of every response, so that a command never mixes two clusters or two epochs. */
final class ClusterTagGuard {
    private final Optional<ExpectedCluster> expected;
    private final boolean followsEpochs;
    private ClusterTag seen;
    private Endpoint seenAt;

    ClusterTagGuard(Optional<ExpectedCluster> expected) {
        this(expected, false);
    }

    private ClusterTagGuard(Optional<ExpectedCluster> expected, boolean followsEpochs) {
        this.expected = expected;
        this.followsEpochs = followsEpochs;
    }

    /**
     * Returns a guard for clients that outlive a restore. It accepts a later epoch of the same cluster, but never an
     * earlier one.
     */
    static ClusterTagGuard followingEpochs(Optional<ExpectedCluster> expected) {
        return new ClusterTagGuard(expected, true);
    }

    synchronized Optional<ClusterTag> seen() {
        return Optional.ofNullable(seen);
    }

    /**
     * Checks a response's cluster tag.
     *
     * @throws CtlException if it does not match the expected cluster or earlier responses
     */
    synchronized void check(Endpoint endpoint, HttpReply reply) {
        Optional<ClusterTag> tag = reply.clusterTag();
        if (tag.isEmpty()) {
            return;
        }
        if (expected.isPresent() && !expected.get().id().equals(tag.get().clusterId())) {
            throw new OtherClusterException(endpoint.toString(), tag.get().clusterId(), expected.get());
        }
        if (seen == null || (followsEpochs && tag.get().follows(seen))) {
            seen = tag.get();
            seenAt = endpoint;
        }
        if (!seen.equals(tag.get())) {
            throw CtlException.refused(
                    "the endpoints belong to different clusters or epochs: " + seenAt + " reports " + seen + ", "
                            + endpoint + " reports " + tag.get() + " (cluster ID/epoch)",
                    "choose one of them with --endpoints");
        }
    }
}
