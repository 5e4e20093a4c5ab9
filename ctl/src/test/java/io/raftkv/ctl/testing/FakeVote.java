package io.raftkv.ctl.testing;

/** Models whether a {@link FakeAgent} votes, whether it reports that, and whether the leader can reach it. */
public final class FakeVote {
    private volatile boolean votes = true;
    private volatile boolean reported = true;
    volatile boolean received = true;

    /** Makes the agent stop voting, while the leader still reports it as up. */
    public void refuse() {
        votes = false;
    }

    /** Simulates a version 1.0.0 agent, which does not report whether it votes. */
    public void omitFromHealth() {
        reported = false;
    }

    /** Makes the leader report the agent as down, even if clients can still reach it. */
    public void loseLeader() {
        received = false;
    }

    /** Returns whether the agent reports that it votes, or {@code null} if it does not report this. */
    Boolean of(String suffrage) {
        return reported ? (Boolean) (votes && suffrage.equals("Voter")) : null;
    }
}
