/**
 * Injects faults into real agents, and checks their clients' history with {@code io.raftkv.linearizability}.
 *
 * <p>Each node has its own network namespace, so packet filters can partition the nodes while clients still reach all
 * of them. This requires root and {@code nft}. A printed seed determines the faults but not the scheduling, so it
 * reproduces the faults and not the history.
 */
package io.raftkv.it.faults;
