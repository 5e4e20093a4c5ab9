/**
 * Another program for the agents, one node after another while the cluster serves, and the way back.
 *
 * <p>{@link io.raftkv.ctl.feature.upgrade.UpgradePreflight} brings the package to every node and lets the new program itself say
 * whether it can read what is there. {@link io.raftkv.ctl.feature.upgrade.UpgradeOperation} is the operation: a
 * {@link io.raftkv.ctl.service.rolling.RollingUpdate} whose edit is the {@link io.raftkv.ctl.base.host.AgentInstallation} of each node.
 */
package io.raftkv.ctl.feature.upgrade;
