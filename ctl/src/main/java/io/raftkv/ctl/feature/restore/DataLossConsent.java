package io.raftkv.ctl.feature.restore;

import java.util.Set;

/**
 * The data loss that the operator has accepted.
 *
 * @param clusterId {@code null} if the operator has not confirmed the loss
 */
record DataLossConsent(Set<String> lost, String clusterId) {}
