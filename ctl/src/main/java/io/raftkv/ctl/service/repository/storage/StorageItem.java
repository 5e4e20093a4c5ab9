package io.raftkv.ctl.service.repository.storage;

import java.time.Instant;

/**
 * A file or directory in a storage listing.
 *
 * @param name the name without its directory
 * @param modified the modification time by the storage's clock, the only clock that all clients share
 */
public record StorageItem(String name, boolean directory, long sizeBytes, Instant modified) {}
