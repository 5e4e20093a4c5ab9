package io.raftkv.ctl.feature.kv;

import java.util.Optional;

/**
 * Summarizes the keys in an import file that have a TTL.
 *
 * @param first the first such key
 */
record TtlKeySummary(long count, Optional<byte[]> first) {
    static final TtlKeySummary NONE = new TtlKeySummary(0, Optional.empty());

    TtlKeySummary with(TransferRecord next) {
        return next.ttl().isEmpty() ? this : new TtlKeySummary(count + 1, first.or(() -> Optional.of(next.key())));
    }
}
