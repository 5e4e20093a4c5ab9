package io.raftkv.ctl.service.repository;

import java.io.IOException;

/** An entry of the catalogue cannot be trusted; it can be made again from the archive beside it. */
public final class CorruptCatalogException extends IOException {
    private static final long serialVersionUID = 1L;

    CorruptCatalogException(String name, String reason) {
        super(name + ": " + reason);
    }
}
