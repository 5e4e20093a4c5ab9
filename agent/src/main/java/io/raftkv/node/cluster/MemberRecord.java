package io.raftkv.node.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.HasNodeDescription;
import io.raftkv.api.node.NodeDescription;

/**
 * What the replicated state holds about one member, as JSON under {@code member/<id>} of the system space.
 *
 * @param announcedHttp where an operator says that it is. Members send their token to its {@code http} only, which this
 *     becomes when the node itself says so
 */
public record MemberRecord(@JsonUnwrapped NodeDescription node, MemberIntent intent, String announcedHttp)
        implements HasNodeDescription {
    public MemberRecord(NodeDescription node, MemberIntent intent) {
        this(node, intent, null);
    }

    /** For people and their programs. */
    public String displayUrl() {
        return announcedHttp != null ? announcedHttp : http();
    }

    public MemberRecord withIntent(MemberIntent newIntent) {
        return new MemberRecord(node, newIntent, announcedHttp);
    }

    /** This record with what the node says of itself now; its address stays. */
    public MemberRecord updatedFrom(PeerHello hello) {
        NodeDescription now = hello.node();
        return new MemberRecord(
                new NodeDescription(
                        nodeId(), address(), now.http(), now.instanceId(), now.bootId(), now.version(), now.reads()),
                intent);
    }
}
