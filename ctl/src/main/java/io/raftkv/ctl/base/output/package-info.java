/**
 * Command output and error reporting.
 *
 * <p>A command produces one {@link io.raftkv.ctl.base.output.CommandReport}, which
 * {@link io.raftkv.ctl.base.output.Output} prints as a table, a wide table, JSON, YAML, names or Markdown.
 * {@link io.raftkv.ctl.base.output.CtlException} carries an {@link io.raftkv.api.ExitCode} and maps other exceptions to
 * exit codes (ADR 5).
 *
 * <p>Invariants: stdout carries only the result, and all messages and prompts go to stderr. Colors and animation appear
 * only on a terminal. JSON and YAML include {@code apiVersion} and {@code kind}; fields may be added but are never
 * renamed. Tables are for humans and may change. Only {@link io.raftkv.ctl.base.output.ProgressBar} is thread-safe.
 * This package does not depend on any command.
 */
package io.raftkv.ctl.base.output;
