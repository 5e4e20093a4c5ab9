/**
 * Tests edge cases of the HTTP API and the Raft port: unusual keys, preconditions, invalid input and overload. Most
 * tests share three agents ({@link io.raftkv.it.edge.SharedAgents}), and run against both the leader and a follower. A
 * test that kills or configures an agent starts its own.
 */
package io.raftkv.it.edge;
