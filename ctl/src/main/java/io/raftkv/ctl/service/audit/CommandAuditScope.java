package io.raftkv.ctl.service.audit;

/** What is known of a command by the time of a line; each may be {@code null}. */
public record CommandAuditScope(String context, String cluster, String operation) {}
