package io.raftkv.ctl.service.repository;

import java.time.Instant;

/** An existing lock file and its holder. */
public record RepositoryLockFile(String name, RepositoryLockHolder holder, Instant lastSeen, boolean stale) {}
