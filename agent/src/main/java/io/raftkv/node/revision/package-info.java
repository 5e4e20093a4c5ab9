/** Reads and prunes the revision history, which the state machine writes. */
package io.raftkv.node.revision;
