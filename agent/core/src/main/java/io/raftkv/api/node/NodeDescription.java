package io.raftkv.api.node;

import io.raftkv.api.SupportedFormats;

/**
 * What a node says of itself, to other members and in the replicated state.
 *
 * @param address Raft address as written by the node
 * @param http base URL, {@code null} while unknown
 * @param instanceId the life of its data directory, {@code null} before it has one
 * @param bootId the life of its process, which counts up; 0 for none
 * @param version of its program, {@code null} while unknown
 * @param reads the formats that its program reads; version 1.0.0 does not say it
 */
public record NodeDescription(
        String nodeId,
        String address,
        String http,
        String instanceId,
        long bootId,
        String version,
        SupportedFormats reads) {
    public NodeDescription {
        reads = reads == null ? SupportedFormats.NOT_ANNOUNCED : reads;
    }
}
