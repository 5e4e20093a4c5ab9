/** A node's view of its cluster: member records, leadership, negotiated formats and the operation lease. */
package io.raftkv.node.cluster;
