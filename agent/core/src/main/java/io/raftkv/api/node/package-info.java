/** Responses that describe one node: health, statistics, version, configuration, snapshots and drains. */
package io.raftkv.api.node;
