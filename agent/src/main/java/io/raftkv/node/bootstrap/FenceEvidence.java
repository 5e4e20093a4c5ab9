package io.raftkv.node.bootstrap;

/**
 * A peer's report that stops this node from serving.
 *
 * @param fence the reason to stop the Raft engine too, or {@code null} if the report only suspends the node
 * @param witness the ID of the member whose address responded, or the responder's own ID if the address is no member's
 * @param url the address that responded; {@code null} if a version before 1.6 stored the report
 * @param epoch the responder's epoch
 * @param index for a removal or replacement, the log index that the responder's records reflected
 * @param confirmed whether the report is conclusive, or a later response has confirmed it
 */
public record FenceEvidence(FenceReason fence, String witness, String url, long epoch, long index, boolean confirmed) {
    /** Returns whether the report is about a higher epoch, and not about this node's membership or data. */
    public boolean concernsEpoch() {
        return fence == null || fence == FenceReason.SUPERSEDED;
    }

    /** Attributes a higher epoch to the member that now has the address. Another node there only suspends this node. */
    public FenceEvidence attributedTo(String member) {
        return member.equals(witness) ? this : new FenceEvidence(null, member, url, epoch, 0, false);
    }
}
