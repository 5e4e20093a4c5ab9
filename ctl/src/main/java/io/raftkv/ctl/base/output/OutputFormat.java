package io.raftkv.ctl.base.output;

/** The formats in which a result can be printed. */
public enum OutputFormat {
    TABLE,
    WIDE,
    JSON,
    YAML,
    NAME,
    MARKDOWN;

    @Override
    public String toString() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
