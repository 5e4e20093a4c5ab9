package io.raftkv.ctl.service.repository;

/** What came of one difference. */
public record CatalogRepairResult(RepositoryIssue difference, boolean repaired, String words) {}
