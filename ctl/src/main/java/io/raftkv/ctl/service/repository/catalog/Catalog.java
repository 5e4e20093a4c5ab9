package io.raftkv.ctl.service.repository.catalog;

import java.util.List;
import java.util.Optional;

/**
 * The contents of a repository's catalog.
 *
 * @param entries the entries that are not being deleted, oldest first
 * @param leaving the entries whose deletion started but did not finish
 * @param damaged the errors for corrupt entries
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
