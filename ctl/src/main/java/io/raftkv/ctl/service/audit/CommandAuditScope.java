package io.raftkv.ctl.service.audit;

/** The context, cluster and operation known when an audit entry is written. Each may be {@code null}. */
public record CommandAuditScope(String context, String cluster, String operation) {}
