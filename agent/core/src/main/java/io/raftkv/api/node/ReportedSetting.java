package io.raftkv.api.node;

/**
 * @param value {@code null} for none; for a secret, a mark that only tells two secrets apart
 * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
 * @param origin file and line, or the variable
 * @param perNode whether nodes normally differ in it
 */
public record ReportedSetting(String key, String value, String source, String origin, boolean perNode) {}
