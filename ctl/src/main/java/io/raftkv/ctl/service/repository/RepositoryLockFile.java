package io.raftkv.ctl.service.repository;

import java.time.Instant;

/** Someone who holds a lock, and the name of its file. */
public record RepositoryLockFile(String name, RepositoryLockHolder holder, Instant lastSeen, boolean stale) {}
