package io.raftkv.config;

/** A secret: it prints as stars, so that no log or dump can leak it. */
public record Secret(String value) {
    @Override
    public String toString() {
        return "***";
    }
}
