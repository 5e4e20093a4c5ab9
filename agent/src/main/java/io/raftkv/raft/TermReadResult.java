package io.raftkv.raft;

/** The result of {@link EngineFiles#readTermAndVote}. */
public sealed interface TermReadResult {
    record Absent() implements TermReadResult {}

    record Whole(TermAndVote value) implements TermReadResult {}

    /** @param reason for people, naming the file */
    record Damaged(String reason) implements TermReadResult {}
}
