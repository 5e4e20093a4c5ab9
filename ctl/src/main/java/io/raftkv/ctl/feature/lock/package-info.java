/**
 * {@code raftkvctl lock}: a command that runs only while a key of the cluster is bound to a session of this process.
 *
 * <p>Towards the cluster: {@link io.raftkv.ctl.feature.lock.Acquisition} gets the key, {@link io.raftkv.ctl.feature.lock.Session} keeps it and
 * knows until when it is safe, and both ask through {@link io.raftkv.ctl.feature.lock.AnyNode}.
 *
 * <p>On this machine: {@link io.raftkv.ctl.feature.lock.Supervision} runs the command and stops its {@link io.raftkv.ctl.feature.lock.Family} in
 * time. {@link io.raftkv.ctl.feature.lock.Guard} is a second process that does so when this one is killed or stopped.
 */
package io.raftkv.ctl.feature.lock;
