package io.raftkv.ctl.service.repository;

import java.util.List;

/** @param reasons why it is kept; for one that goes, one that says why no rule holds it */
public record RetentionDecision(CatalogEntry entry, boolean kept, List<String> reasons) {
    public RetentionDecision {
        reasons = List.copyOf(reasons);
    }
}
