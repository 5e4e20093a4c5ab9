package io.raftkv.ctl.testing;

/** Whether a {@link FakeAgent} votes, what it says of that, and what its leader notices. */
public final class FakeVote {
    private volatile boolean given = true;
    private volatile boolean reported = true;
    volatile boolean received = true;

    /** It votes for nobody, which the leader has not noticed yet. */
    public void refuse() {
        given = false;
    }

    /** As an agent of version 1.0.0. */
    public void leaveUntold() {
        reported = false;
    }

    /** The leader does not hear it any more, whoever else does. */
    public void loseLeader() {
        received = false;
    }

    /** In its own words. */
    Boolean of(String suffrage) {
        return reported ? (Boolean) (given && suffrage.equals("Voter")) : null;
    }
}
