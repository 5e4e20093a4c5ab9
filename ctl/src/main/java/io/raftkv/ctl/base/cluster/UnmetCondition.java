package io.raftkv.ctl.base.cluster;

/**
 * What is still missing.
 *
 * @param reached a number that grows as long as it gets on
 */
public record UnmetCondition(String words, long reached) {
    public UnmetCondition(String words) {
        this(words, 0);
    }
}
