package io.raftkv.limit;

/** Abandons a step whose {@link WorkingMemory} is not available, so that the step can be repeated after a wait. */
public final class MemoryShortage extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final long neededBytes;

    MemoryShortage(long neededBytes) {
        super("the working memory is exhausted", null, false, false);
        this.neededBytes = neededBytes;
    }
}
