package io.raftkv.ctl.service.repository;

import java.util.List;
import java.util.Optional;

/**
 * What the catalogue says.
 *
 * @param entries oldest first; without those being deleted
 * @param leaving whose deletion began and did not end
 * @param damaged that cannot be believed
 */
public record Catalog(List<CatalogEntry> entries, List<CatalogEntry> leaving, List<CorruptCatalogException> damaged) {
    public Catalog {
        entries = List.copyOf(entries);
        leaving = List.copyOf(leaving);
        damaged = List.copyOf(damaged);
    }

    public Optional<CatalogEntry> latest() {
        return CatalogEntry.newest(entries);
    }
}
