package io.raftkv.http.recording;

/** The credential name and address by which the audit log groups requests. */
record AuditedClient(String principal, String address) {}
