package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a second copy of each catalog entry, outside the catalog. Pruning depends on a backup's purpose and failed
 * checks, which no archive records, so a rebuild of the catalog takes them from here.
 */
record CatalogMirror(RepositoryStorage storage) {

    void put(CatalogEntry entry) throws IOException {
        storage.put(name(entry.id()), CatalogCodec.encode(entry));
    }

    void delete(String id) throws IOException {
        storage.delete(name(id));
    }

    /** Returns the copy, or empty if it is missing or corrupt. */
    Optional<CatalogEntry> read(BackupId id) throws IOException {
        return Repository.decodeIfIntact(id, storage.read(name(id.value())));
    }

    /**
     * Catches up with the changes of versions before 1.5.0, which keep no copies. An outdated copy is recognized by its
     * size. The caller holds an exclusive lock, and has checked that the catalog lists every archive.
     */
    void synchronize(List<CatalogEntry> entries) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (StorageItem item : storage.list(RepositoryStorage.MIRROR)) {
            Repository.entryId(item.name()).ifPresent(id -> sizes.put(id.value(), item.sizeBytes()));
        }
        for (CatalogEntry entry : entries) {
            Long size = sizes.remove(entry.id());
            if (size == null || size != CatalogCodec.encode(entry).length) {
                put(entry);
            }
        }
        for (String deleted : sizes.keySet()) {
            delete(deleted);
        }
    }

    private static String name(String id) {
        return RepositoryStorage.MIRROR + "/" + id + Repository.SUFFIX;
    }
}
