/**
 * Single nodes: listed, described, drained, stopped, started, and changed one after another while the cluster serves.
 *
 * <p>{@link io.raftkv.ctl.service.rolling.RollingUpdate} makes the steps of an operation: a restart, another program, another
 * configuration; what is different is a {@link io.raftkv.ctl.service.rolling.NodeUpdate}. {@link io.raftkv.ctl.service.rolling.NodeDrain} hands
 * leadership over and waits for the requests under way, {@link io.raftkv.ctl.service.rolling.QuorumSafetyCheck} says whether the cluster can
 * do without a node. What a node did since the operation began is told by its boot id, and remembered nowhere else.
 */
package io.raftkv.ctl.feature.node;
