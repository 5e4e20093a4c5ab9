package io.raftkv.ctl.feature.restore;

import java.util.Set;

/**
 * What the operator gave up, as far as it was said.
 *
 * @param clusterId {@code null} when nothing was accepted
 */
record DataLossConsent(Set<String> lost, String clusterId) {}
