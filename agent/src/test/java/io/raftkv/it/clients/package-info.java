/**
 * Clients of real agents that record what they were told ({@code io.raftkv.linearizability}), and have it judged. The agents may
 * be those of any test: one that breaks the network, one that replaces members, or one that upgrades them.
 */
package io.raftkv.it.clients;
