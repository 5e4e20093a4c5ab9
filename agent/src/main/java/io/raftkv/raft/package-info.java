/**
 * Defines the interface to the Raft engine, in HashiCorp's terms: voter, nonvoter, propose, barrier, transfer,
 * snapshot.
 *
 * <p>The rest of the agent uses consensus only through {@link io.raftkv.raft.RaftEngine}. Only {@code raft.jraft}
 * imports an engine (SOFAJRaft), so the engine is replaceable. {@link io.raftkv.raft.Proposer} combines commands into
 * group commits.
 *
 * <p>The engine calls the state machine from a single apply thread and completes futures on its own threads, which must
 * not be blocked. This package depends on {@code wal}, {@code statemachine}, {@code snapshot}, {@code command},
 * {@code disk} and {@code tls}, and is used by {@code node} and {@code offline}.
 */
package io.raftkv.raft;
