package io.raftkv.linearizability;

/** The result of checking a history. */
public sealed interface Verdict {
    /**
     * The history has a valid linearization.
     *
     * @param components the number of key sets that were checked independently
     * @param steps the number of configurations that the searches visited
     */
    record Linearizable(int operations, int components, long steps) implements Verdict {}

    /** @param counterexample a human-readable description of the violation */
    record Violation(String counterexample) implements Verdict {}

    /** The search reached its limit, so the history has neither passed nor failed. */
    record Undecided(String where) implements Verdict {}
}
