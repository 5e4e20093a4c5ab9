package io.raftkv.linearizability;

/** Selects the evidence against which a history is checked. */
public enum CheckMode {
    /** Checks read values and condition outcomes. Revisions only identify the write that a condition refers to. */
    VALUES,
    /** Also checks the reported revisions, which must increase along the linearization order. */
    VALUES_AND_REVISIONS
}
