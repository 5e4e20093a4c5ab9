package io.raftkv.ctl.service.repository;

import java.time.Instant;

/**
 * @param name without its directory
 * @param modified by the clock of the place, which is the only one that all its users share
 */
public record StorageItem(String name, boolean directory, long sizeBytes, Instant modified) {}
