/** Detects that this node is stale, removed, superseded or divergent, and stops it from serving. */
package io.raftkv.node.fencing;
