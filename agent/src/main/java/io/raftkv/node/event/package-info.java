/** Replicates audit entries and node events, so that they outlive the node that recorded them. */
package io.raftkv.node.event;
