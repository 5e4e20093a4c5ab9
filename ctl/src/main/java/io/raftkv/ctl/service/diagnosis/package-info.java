/**
 * Decides the next step for {@code status}, {@code health} and {@code doctor}, and contains the checks that they share.
 *
 * <p>A check reports its finding without regard to other findings. {@link io.raftkv.ctl.service.diagnosis.CauseRules}
 * relates it to the others, and its remedy is deferred while the prerequisites of its first action are not met.
 */
package io.raftkv.ctl.service.diagnosis;
