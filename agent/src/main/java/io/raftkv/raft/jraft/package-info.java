/**
 * Implements the Raft engine interface with SOFAJRaft. This is the only package that imports {@code com.alipay}.
 *
 * <p>The engine decides only leadership and commitment. RaftKV stores the log ({@link io.raftkv.wal.Wal}), the term and
 * vote ({@link io.raftkv.raft.TermAndVoteFile}) and the state. The engine's snapshot directory is a disposable
 * hard-linked copy that is rebuilt before each start. Any log, vote, state or snapshot failure goes to
 * {@link io.raftkv.raft.EngineListener#fatal}, because the engine would only enter an error state and keep responding.
 *
 * <p>{@link io.raftkv.raft.jraft.PeerRpcClientFactory} creates the connections between members and bounds how long a dead
 * connection stays open. When a connection closes, {@link io.raftkv.raft.jraft.LeaderFailureDetector} checks whether
 * the leader's process has exited, which speeds up failover.
 *
 * <p>The engine's apply thread drives the state, and its log thread appends. One RaftKV thread publishes snapshots and
 * another completes proposals. Related packages: {@code raft}, {@code wal}, {@code disk} and {@code snapshot}.
 */
package io.raftkv.raft.jraft;
