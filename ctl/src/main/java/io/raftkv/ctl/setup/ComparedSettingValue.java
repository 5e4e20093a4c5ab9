package io.raftkv.ctl.setup;

/**
 * @param value {@code null} for none
 * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
 */
public record ComparedSettingValue(String value, String source, String origin) {}
