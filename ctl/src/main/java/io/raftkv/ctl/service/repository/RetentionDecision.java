package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.util.List;

/**
 * The decision to keep or delete one backup.
 *
 * @param reasons the reasons for keeping the backup, or a single reason why no rule keeps it
 */
public record RetentionDecision(CatalogEntry entry, boolean kept, List<String> reasons) {
    public RetentionDecision {
        reasons = List.copyOf(reasons);
    }
}
