package io.raftkv.ctl.service.repository;

/** The result of an attempt to repair one issue. */
public record CatalogRepairResult(RepositoryIssue difference, boolean repaired, String words) {}
