package io.raftkv.node.member;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.HasNodeDescription;
import io.raftkv.api.NodeDescription;
import io.raftkv.api.PeerHello;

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
    String shownHttp() {
        return announcedHttp != null ? announcedHttp : http();
    }

    MemberRecord with(MemberIntent newIntent) {
        return new MemberRecord(node, newIntent, announcedHttp);
    }

    /** This record with what the node says of itself now; its address stays. */
    MemberRecord heard(PeerHello hello) {
        NodeDescription now = hello.node();
        return new MemberRecord(
                new NodeDescription(
                        nodeId(), address(), now.http(), now.instanceId(), now.bootId(), now.version(), now.reads()),
                intent);
    }
}
