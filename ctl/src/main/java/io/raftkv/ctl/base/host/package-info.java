/**
 * How raftkvctl reaches what HTTP cannot: a service that is down, its log, files and packages, and the data of a
 * stopped node.
 *
 * <p>{@link io.raftkv.ctl.base.host.Host} is the machine of a node, {@link io.raftkv.ctl.base.host.HostService} its process; both
 * come from {@link io.raftkv.ctl.base.host.Hosts}, which reads the inventory. Under them a {@link
 * io.raftkv.ctl.base.host.CommandRunner} starts programs, through the system's own OpenSSH or on this machine. {@link
 * io.raftkv.ctl.base.host.OfflineAgentRunner} starts the agent's own program on a stopped node's data: what needs the key space
 * (RocksDB) is no part of raftkvctl. {@link io.raftkv.ctl.base.host.NodeFiles} sees and moves data directories there.
 *
 * <p>Invariants: a command is a list of arguments from end to end, quoted once, for the POSIX shell that ssh starts
 * over there. Nothing asks, nothing trusts an unknown host key, nothing waits without a limit. A file is on the host
 * whole or not at all. What a host prints is redacted before it becomes a message. Every way to fail has a name, an
 * exit code and, where there is one, a remedy. Programs run in sessions of their own: Ctrl-C is for raftkvctl, which
 * ends after the running step. A pid is used again by the kernel; {@link io.raftkv.ctl.base.host.ProcessIdentity} is not.
 */
package io.raftkv.ctl.base.host;
