package io.raftkv.ctl.service.repository.catalog;

import java.io.IOException;

/** Thrown when a catalog entry is corrupt. The entry can be rebuilt from its archive. */
public final class CorruptCatalogException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptCatalogException(String name, String reason) {
        super(name + ": " + reason);
    }
}
