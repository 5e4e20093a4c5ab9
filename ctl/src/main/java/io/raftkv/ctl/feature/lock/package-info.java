/**
 * Implements {@code raftkvctl lock}, which runs a command only while a key is attached to this process's session.
 *
 * <p>{@link io.raftkv.ctl.feature.lock.LockAcquirer} acquires the key, and
 * {@link io.raftkv.ctl.feature.lock.LockSession} renews the session and tracks how long it is guaranteed to be valid.
 * Both send requests through {@link io.raftkv.ctl.feature.lock.HedgedLockClient}.
 *
 * <p>Locally, {@link io.raftkv.ctl.feature.lock.CommandSupervisor} runs the command and stops its
 * {@link io.raftkv.ctl.feature.lock.ProcessTree} before the lock expires.
 * {@link io.raftkv.ctl.feature.lock.LockWatchdog} does the same from a second process if raftkvctl is killed or
 * suspended.
 */
package io.raftkv.ctl.feature.lock;
