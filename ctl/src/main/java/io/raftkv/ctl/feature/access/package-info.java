/**
 * Who may do what. {@code access close} and {@code access open} move all nodes through the {@link io.raftkv.ctl.service.credentials.SecurityStage}s,
 * a {@link io.raftkv.ctl.feature.access.RolloutPhase} at a time; {@code access rotate} changes their secret in the same way. The secret of a
 * token is made here, and the cluster gets only its hash.
 */
package io.raftkv.ctl.feature.access;
