/**
 * {@code raftkvctl lock}: a command that runs only while a key of the cluster is bound to a session of this process.
 *
 * <p>Towards the cluster: {@link io.raftkv.ctl.feature.lock.LockAcquisition} gets the key, {@link io.raftkv.ctl.feature.lock.LockSession} keeps it and
 * knows until when it is safe, and both ask through {@link io.raftkv.ctl.feature.lock.HedgedLockClient}.
 *
 * <p>On this machine: {@link io.raftkv.ctl.feature.lock.CommandSupervisor} runs the command and stops its {@link io.raftkv.ctl.feature.lock.ProcessTree} in
 * time. {@link io.raftkv.ctl.feature.lock.LockWatchdog} is a second process that does so when this one is killed or stopped.
 */
package io.raftkv.ctl.feature.lock;
