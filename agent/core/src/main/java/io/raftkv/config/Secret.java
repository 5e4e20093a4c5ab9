package io.raftkv.config;

/** A secret value that prints as asterisks, so that it cannot leak into logs or dumps. */
public record Secret(String value) {
    @Override
    public String toString() {
        return "***";
    }
}
