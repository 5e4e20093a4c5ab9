package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.IOException;

/** A storage that accepts archives, but fails with a full disk when a catalog entry is written. */
final class CatalogDiskFullStorage extends ForwardingStorage {
    CatalogDiskFullStorage(RepositoryStorage storage) {
        super(storage);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        if (name.startsWith(RepositoryStorage.CATALOG + "/")) {
            throw new IOException("No space left on device");
        }
        super.put(name, content);
    }
}
