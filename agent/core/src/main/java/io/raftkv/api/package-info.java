/**
 * Types shared by the agent and {@code raftkvctl}: the HTTP API's records ({@code agent/docs/api.md}) and both
 * programs' exit codes ({@code agent/docs/exit-codes.md}).
 *
 * <p>JSON names are the record components in snake case ({@link io.raftkv.api.Json}). Fields may be added but are never
 * renamed or removed, and readers ignore unknown fields. This package uses only {@code command}, and its only library
 * dependency is Jackson.
 */
package io.raftkv.api;
