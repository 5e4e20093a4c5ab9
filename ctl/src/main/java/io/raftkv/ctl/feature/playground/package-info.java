/**
 * Runs a cluster of real agents on this machine, on which an operator can practice every procedure.
 *
 * <p>{@link io.raftkv.ctl.feature.playground.Playground} keeps everything in one directory: {@code playground.json} and
 * each node's configuration, data, log and process identity. {@code playground.json} is written before the first
 * process starts, so that an interrupted start can be found and stopped. The agents are the only background processes.
 *
 * <p>Invariants: a process is signaled only if its PID, its start time and the host's boot all match, so a reused PID
 * is never signaled. Files are deleted only from a directory that holds a playground definition, and only if the
 * playground created them. All ports are bound to loopback. The agent is used only as an executable.
 */
package io.raftkv.ctl.feature.playground;
