/** Submits commands to the Raft log and traces their latency. */
package io.raftkv.node.write;
