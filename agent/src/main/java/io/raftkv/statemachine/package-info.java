/**
 * Implements the state machine, which applies committed log entries to the key space.
 *
 * <p>{@link io.raftkv.statemachine.KvStateMachine} is a deterministic function of the previous state and the entry,
 * called by one thread. An architecture test ensures that it uses no clocks, files, threads or randomness. Changes are
 * committed to a {@link io.raftkv.statemachine.KeySpace} atomically with the {@link io.raftkv.command.StateHeader}, so
 * the data always matches the applied index. A cache of recent values saves reads without affecting results.
 *
 * <p>This package depends on {@code command}. {@code rocks} implements the key space, and {@code raft} calls the state
 * machine.
 */
package io.raftkv.statemachine;
