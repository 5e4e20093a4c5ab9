/**
 * What agent and {@code raftkvctl} share: the records of the HTTP interface, described in {@code agent/docs/api.md}, and
 * the exit codes of both programs ({@code agent/docs/exit-codes.md}).
 *
 * <p>JSON names are the record components in snake case ({@link io.raftkv.api.Json}). Fields are added, never renamed
 * or removed; readers ignore what they do not know. A leaf: depends on Jackson only.
 */
package io.raftkv.api;
