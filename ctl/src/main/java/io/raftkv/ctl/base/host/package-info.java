/**
 * Provides host access for tasks that HTTP cannot perform: managing a stopped service and its log, files and packages,
 * and reading a stopped node's data.
 *
 * <p>{@link io.raftkv.ctl.base.host.Host} represents a node's machine and {@link io.raftkv.ctl.base.host.HostService}
 * its process. Both come from {@link io.raftkv.ctl.base.host.HostConnector}, which reads the inventory. They use a
 * {@link io.raftkv.ctl.base.host.CommandRunner} to run programs locally or through the system's OpenSSH.
 * {@link io.raftkv.ctl.base.host.OfflineAgentRunner} runs the agent binary on a stopped node's data, because raftkvctl
 * does not include RocksDB. {@link io.raftkv.ctl.base.host.NodeFileAccess} inspects and moves data directories.
 *
 * <p>Invariants: a command is always an argument list and is quoted exactly once, for the remote POSIX shell. Commands
 * never prompt, never trust an unknown host key and always have a timeout. Files are copied atomically. Host output is
 * redacted before it appears in a message. Every failure has a name, an exit code and, if possible, a remedy. Programs
 * run in separate sessions, so Ctrl-C reaches only raftkvctl, which exits after the current step.
 * {@link io.raftkv.ctl.base.host.ProcessIdentity} guards against PID reuse.
 */
package io.raftkv.ctl.base.host;
