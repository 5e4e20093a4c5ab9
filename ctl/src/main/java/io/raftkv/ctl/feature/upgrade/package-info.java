/**
 * Performs rolling upgrades and rollbacks of the agents while the cluster stays available.
 *
 * <p>{@link io.raftkv.ctl.feature.upgrade.UpgradePreflight} copies the package to every node and has the new binary
 * report whether it can read the node's configuration and data. {@link io.raftkv.ctl.feature.upgrade.UpgradeOperation}
 * is the operation: a {@link io.raftkv.ctl.service.rolling.RollingUpdatePlan} that replaces each node's
 * {@link io.raftkv.ctl.base.host.AgentInstaller}.
 */
package io.raftkv.ctl.feature.upgrade;
