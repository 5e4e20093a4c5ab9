package io.raftkv.ctl.service.repository;

import java.io.IOException;

/** A place where archives find room, and entries of the catalogue do not. */
final class CatalogDiskFullStorage extends ForwardingStorage {
    CatalogDiskFullStorage(RepositoryStorage storage) {
        super(storage);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        if (name.startsWith(Catalog.DIRECTORY + "/")) {
            throw new IOException("No space left on device");
        }
        super.put(name, content);
    }
}
