/**
 * Rolling updates: stops, changes and restarts one node at a time while preserving quorum.
 *
 * <p>{@link io.raftkv.ctl.service.rolling.RollingUpdatePlan} builds the steps of a restart, upgrade or configuration
 * change, and a {@link io.raftkv.ctl.service.rolling.NodeUpdate} defines the change to each node.
 * {@link io.raftkv.ctl.service.rolling.NodeDrainer} transfers leadership and waits for in-flight requests.
 * {@link io.raftkv.ctl.service.rolling.QuorumSafetyCheck} checks that the cluster stays available without a node. A
 * node's progress is derived from its boot ID and is not stored separately.
 */
package io.raftkv.ctl.service.rolling;
