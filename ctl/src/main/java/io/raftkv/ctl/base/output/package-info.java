/**
 * What a command says, and how it ends.
 *
 * <p>A command makes one {@link io.raftkv.ctl.base.output.CommandReport}; {@link io.raftkv.ctl.base.output.Output} prints it as a table,
 * a wide table, JSON, YAML, names or Markdown. {@link io.raftkv.ctl.base.output.CtlException} carries the exit code
 * ({@link io.raftkv.api.ExitCode}), and finds the one of any other exception (ADR 5).
 *
 * <p>Invariants: stdout carries the result and nothing else, stderr the conversation. Colour and moving lines appear
 * only on a terminal. JSON and YAML carry {@code apiVersion} and {@code kind}; fields are added, never renamed. Tables
 * are for people and may change. One thread, except {@link io.raftkv.ctl.base.output.ProgressBar}, which may be told from many.
 * Knows no command.
 */
package io.raftkv.ctl.base.output;
