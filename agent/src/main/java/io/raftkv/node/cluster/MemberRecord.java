package io.raftkv.node.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.HasNodeDescription;
import io.raftkv.api.node.NodeDescription;

/**
 * A member's replicated metadata, stored as JSON under {@code member/<id>} in the system key space.
 *
 * @param announcedHttp an unverified URL supplied by an operator. Members send the cluster token only to {@code http},
 *     which takes this value once the node confirms it
 */
public record MemberRecord(@JsonUnwrapped NodeDescription node, MemberIntent intent, String announcedHttp)
        implements HasNodeDescription {
    public MemberRecord(NodeDescription node, MemberIntent intent) {
        this(node, intent, null);
    }

    /** Returns the URL to report to users and clients. */
    public String displayUrl() {
        return announcedHttp != null ? announcedHttp : http();
    }

    public MemberRecord withIntent(MemberIntent newIntent) {
        return new MemberRecord(node, newIntent, announcedHttp);
    }

    /** Returns a copy updated from the node's hello, keeping the Raft address. */
    public MemberRecord updatedFrom(PeerHello hello) {
        NodeDescription now = hello.node();
        return new MemberRecord(
                new NodeDescription(
                        nodeId(),
                        address(),
                        now.http(),
                        now.instanceId(),
                        now.bootId(),
                        now.version(),
                        now.reads(),
                        now.etcd()),
                intent);
    }
}
