package io.raftkv.ctl.base.client;

import java.util.Optional;

/** An agent's cluster ID and epoch, as sent in the {@code X-Raftkv-Cluster} header. */
public record ClusterTag(String clusterId, long epoch) {
    static final String HEADER = "x-raftkv-cluster";

    public static Optional<ClusterTag> parse(String header) {
        int slash = header.lastIndexOf('/');
        if (slash <= 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ClusterTag(header.substring(0, slash), Long.parseLong(header.substring(slash + 1))));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    boolean follows(ClusterTag earlier) {
        return clusterId.equals(earlier.clusterId) && epoch > earlier.epoch;
    }

    /** Returns a prefix of the ID that is long enough to distinguish clusters in output. */
    public String shortId() {
        return clusterId.length() <= 8 ? clusterId : clusterId.substring(0, 8);
    }

    /** Implemented explicitly, because bootstrapping a record's generated method takes longer than a request. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterTag tag && clusterId.equals(tag.clusterId) && epoch == tag.epoch;
    }

    @Override
    public int hashCode() {
        return 31 * clusterId.hashCode() + Long.hashCode(epoch);
    }

    @Override
    public String toString() {
        return clusterId + "/" + epoch;
    }
}
