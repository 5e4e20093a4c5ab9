/**
 * Decides the next step for {@code status}, {@code health} and {@code doctor}, and contains the checks that they share.
 *
 * <p>A check reports its finding without regard to other findings. To relate a new finding to others, add its code to
 * {@link io.raftkv.ctl.service.diagnosis.CauseRules}. If its remedy has prerequisites, list the command in
 * {@link io.raftkv.ctl.service.diagnosis.RemedyKind}.
 */
package io.raftkv.ctl.service.diagnosis;
