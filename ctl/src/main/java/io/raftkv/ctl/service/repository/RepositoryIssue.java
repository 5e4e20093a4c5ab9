package io.raftkv.ctl.service.repository;

/**
 * An issue found by a repository check.
 *
 * @param name the backup ID, or the name of a foreign file
 */
public record RepositoryIssue(RepositoryIssueKind kind, String name) {}
