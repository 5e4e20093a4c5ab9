/**
 * Records client histories and checks them for linearizability (Herlihy and Wing, 1990): a single copy of the data that
 * executes one operation at a time must be able to produce the same responses.
 *
 * <p>Linearizability is a local property, so keys that no operation connects are split into components, which are
 * checked independently. The search is Wing and Gong's algorithm with Lowe's memoization of visited configurations
 * ("Testing for linearizability", 2016). An operation with an unknown outcome may take effect at any time after it was
 * sent, or never.
 *
 * <p>Every write to a key has a unique value, so a value identifies its write. The search can check values alone, or
 * also use the reported revisions as evidence; see {@link io.raftkv.linearizability.CheckMode}. A search that reaches
 * its limit returns "undecided", which tests must not treat as a pass.
 */
package io.raftkv.linearizability;
