package io.raftkv.ctl.feature.restore.quorum;

import java.util.Optional;
import java.util.Set;

/**
 * The data loss that the operator has accepted.
 *
 * @param clusterId {@code null} if the operator has not confirmed the loss
 * @param keptEpoch the epoch that the operator has declared the real one, which abandons all higher epochs
 * @param deletedCopies whether newer data may be destroyed that only a running agent has, because its files were deleted
 */
record DataLossConsent(Set<String> lost, String clusterId, Optional<Long> keptEpoch, boolean deletedCopies) {}
