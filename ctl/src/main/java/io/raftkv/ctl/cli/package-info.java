/**
 * What every command shares, and what runs it.
 *
 * <p>A {@link io.raftkv.ctl.cli.CtlCommand} parses, makes one call, prints a report and returns an exit code; it
 * throws, and one place turns exceptions into exit codes. Its {@link io.raftkv.ctl.cli.Invocation} holds context,
 * client and output. {@link io.raftkv.ctl.cli.Confirmation} shows the plan of whatever changes something, and asks.
 * {@link io.raftkv.ctl.cli.OperationRunner} carries out procedures of several steps under a lease, with a journal.
 * {@link io.raftkv.ctl.service.audit.CommandAudit} writes down who changed what; a trail that cannot be written fails no command,
 * and no value and no secret gets into it.
 *
 * <p>The kernel knows no command: what commands bring to it comes through {@link
 * io.raftkv.ctl.cli.ExtensionRegistry}.
 */
package io.raftkv.ctl.cli;
