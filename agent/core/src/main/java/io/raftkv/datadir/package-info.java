/**
 * How an operation moves the data directory of a stopped node: out of the way, back, or what replaces it into its place.
 * {@code raftkvctl} uses it here, and {@code raftkv-agent offline move} on the machines of the nodes.
 */
package io.raftkv.datadir;
