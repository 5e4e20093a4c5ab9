/** The agent's wiring, the {@code raftkv-agent} command line, and the training run that creates the class cache. */
package io.raftkv.main;
