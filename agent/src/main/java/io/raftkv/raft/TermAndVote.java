package io.raftkv.raft;

import io.raftkv.util.Check;
import java.util.Optional;

/** A member's persistent election state: its current term and its vote in that term (Raft paper, figure 2). */
public record TermAndVote(long term, Optional<PeerAddress> vote) {
    public TermAndVote {
        Check.argument(term >= 0, "term is negative: %s", term);
    }

    public static TermAndVote withoutVote(long term) {
        return new TermAndVote(term, Optional.empty());
    }
}
