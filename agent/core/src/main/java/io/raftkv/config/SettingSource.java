package io.raftkv.config;

/** The source of a setting's value, in increasing order of precedence. */
public enum SettingSource {
    DEFAULT,
    FILE,
    ENVIRONMENT,
    FLAG
}
