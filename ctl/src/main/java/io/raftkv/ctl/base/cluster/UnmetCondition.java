package io.raftkv.ctl.base.cluster;

/**
 * Describes a condition that a procedure is still waiting for.
 *
 * @param reached a value that increases as progress is made
 */
public record UnmetCondition(String description, long reached) {
    public UnmetCondition(String words) {
        this(words, 0);
    }

    /** Returns a copy that also counts progress of another kind. */
    public UnmetCondition plus(long progress) {
        return new UnmetCondition(description, reached + progress);
    }
}
