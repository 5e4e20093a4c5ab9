package io.raftkv.config;

/** Parses one configuration value. */
@FunctionalInterface
interface ValueParser<T> {
    /**
     * Parses the text.
     *
     * @throws IllegalArgumentException if it is invalid; the message describes valid values and never contains a secret
     */
    T parse(String text);
}
