package io.raftkv.api.node;

/**
 * One effective setting in {@code GET /admin/config}.
 *
 * @param value {@code null} if unset; for a secret, a fingerprint that only distinguishes it from other secrets
 * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
 * @param origin the file and line, or the variable name
 * @param perNode whether the value normally differs between nodes
 */
public record ReportedSetting(String key, String value, String source, String origin, boolean perNode) {}
