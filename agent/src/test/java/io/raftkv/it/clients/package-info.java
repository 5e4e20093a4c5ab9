/**
 * Clients that record their requests and responses, and check this history with {@code io.raftkv.linearizability}. The
 * tests for network faults, membership changes and upgrades share them.
 */
package io.raftkv.it.clients;
