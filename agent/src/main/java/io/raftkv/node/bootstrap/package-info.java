/**
 * Inspects and prepares a node's data directory at startup.
 *
 * <p>{@code StartRules} is a pure function from files, settings and peer responses to a decision; see
 * {@code agent/docs/start-rules.md} for its table. {@link io.raftkv.node.bootstrap.NodeStartup} scans the directory and
 * executes the decision. Invariants: data is set aside and never deleted; {@code raft/} is created atomically; the boot
 * counter is incremented and fsynced before any peer is contacted; and an epoch number is never reused.
 *
 * <p>The package is single-threaded. It depends on {@code raft} (for {@code EngineFileStore}), {@code wal},
 * {@code snapshot}, {@code config}, {@code api} and {@code disk}. {@code main} calls it before the rest of
 * {@code node}, and {@code offline} calls it for stopped nodes.
 */
package io.raftkv.node.bootstrap;
