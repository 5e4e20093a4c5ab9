package io.raftkv.ctl.service.repository;

/** @param name of the backup, or of the file that is none */
public record RepositoryIssue(RepositoryIssueKind kind, String name) {}
