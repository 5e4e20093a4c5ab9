package io.raftkv.ctl.service.config;

/**
 * A setting's value and its source.
 *
 * @param value the value, or {@code null} if there is none
 * @param source {@code default}, {@code file}, {@code environment} or {@code flag}
 */
public record ComparedSettingValue(String value, String source, String origin) {}
