package io.raftkv.api;

import java.util.Optional;

/**
 * The arithmetic of votes, the same for agents and for raftkvctl. Who of the voters counts is another question, and
 * depends on what is about to happen.
 *
 * @param voters in the configuration, whatever state they are in
 */
public record Quorum(int voters) {
    /** Entries that a voter may be behind the leader and still take the place of one that goes. */
    public static final long LAG_MAX = 100;

    /** Votes that it takes to elect a leader and to commit: more than half. */
    public int majority() {
        return voters / 2 + 1;
    }

    /** How many may fail when all of them count. */
    public int faultTolerance() {
        return Math.max(0, spare(voters));
    }

    /** How many of those who count may fail; negative when as many are missing already. */
    public int spare(long available) {
        return (int) available - majority();
    }

    /** Whether those who count can decide without anybody else. */
    public boolean isReachedBy(long available) {
        return spare(available) >= 0;
    }

    /** What is wrong with an even number of voters, and what to do; empty for an odd one. */
    public Optional<String> evenCountWarning() {
        if (voters == 0 || voters % 2 == 1) {
            return Optional.empty();
        }
        return Optional.of(
                voters == 2
                        ? "2 voters tolerate no failure: quorum requires both; add a third"
                        : voters + " voters tolerate " + faultTolerance()
                                + (faultTolerance() == 1 ? " failure" : " failures") + ", no more than " + (voters - 1)
                                + " would: add or remove one");
    }
}
