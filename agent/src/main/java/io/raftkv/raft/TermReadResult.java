package io.raftkv.raft;

/** The result of {@link EngineFileStore#readTermAndVote}. */
public sealed interface TermReadResult {
    record Absent() implements TermReadResult {}

    record Whole(TermAndVote value) implements TermReadResult {}

    /**
     * The stored term and vote are corrupt.
     *
     * @param reason a human-readable message that names the file
     */
    record Damaged(String reason) implements TermReadResult {}
}
