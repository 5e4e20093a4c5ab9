/**
 * Another program for the agents, one node after another while the cluster serves, and the way back.
 *
 * <p>{@link io.raftkv.ctl.feature.upgrade.ProgramSurvey} brings the package to every node and lets the new program itself say
 * whether it can read what is there. {@link io.raftkv.ctl.feature.upgrade.UpgradeKind} is the operation: a
 * {@link io.raftkv.ctl.service.rolling.RollingChange} whose edit is the {@link io.raftkv.ctl.base.host.Software} of each node.
 */
package io.raftkv.ctl.feature.upgrade;
