/**
 * Contains {@code raftkvctl}, the operations CLI.
 *
 * <p>{@link io.raftkv.ctl.RaftkvCtl} is the entry point, and {@link io.raftkv.ctl.CommandTree} lists the commands. Each
 * feature ({@code backup}, {@code restore}, {@code node}, {@code member}, ...) has a package with its commands and the
 * procedures they run. These packages depend on the command framework in {@code cli}, and on the {@code service} and
 * {@code base} layers below it. See {@code agent/docs/architecture.md} for an overview. The CLI uses the core module,
 * but never the server's code.
 */
package io.raftkv.ctl;
