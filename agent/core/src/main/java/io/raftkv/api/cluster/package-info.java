/** Requests and responses for membership, leadership, peer hellos and the operation lease. */
package io.raftkv.api.cluster;
