package io.raftkv.ctl.repository;

/** What came of one difference. */
public record CatalogRepairResult(RepositoryIssue difference, boolean repaired, String words) {}
