package io.raftkv.ctl.service.config;

/**
 * @param value {@code null} for none
 * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
 */
public record ComparedSettingValue(String value, String source, String origin) {}
