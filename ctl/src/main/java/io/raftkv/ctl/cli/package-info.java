/**
 * Contains the framework that all commands share.
 *
 * <p>A {@link io.raftkv.ctl.cli.CtlCommand} parses its arguments, makes one call, prints a report and returns an exit
 * code. Exceptions are mapped to exit codes in one place. Its {@link io.raftkv.ctl.cli.Invocation} holds the context,
 * client and output. A {@link io.raftkv.ctl.cli.ChangeCommand} only prepares a {@link io.raftkv.ctl.cli.Change},
 * which shows its plan and prompts the operator.
 * {@link io.raftkv.ctl.cli.OperationRunner} runs multi-step procedures with a lease and a journal.
 * {@link io.raftkv.ctl.service.audit.CommandAuditRecorder} records who changed what. The audit log contains no values or
 * secrets, and a failure to write it never fails a command.
 *
 * <p>The framework does not depend on any command. Commands extend it through
 * {@link io.raftkv.ctl.cli.ExtensionRegistry}.
 */
package io.raftkv.ctl.cli;
