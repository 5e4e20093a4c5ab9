/**
 * The commands that log entries contain, their results and their encoding.
 *
 * <p>All types are pure values that use no clock, I/O or randomness, which an architecture test enforces. The leader
 * records the time in the {@link io.raftkv.command.CommandGroup}, so every replica computes the same result from the
 * same bytes. The encoding is described in {@code agent/docs/formats/command.md}. Commands are created by {@code node},
 * replicated by {@code raft} and applied by {@code statemachine}.
 */
package io.raftkv.command;
