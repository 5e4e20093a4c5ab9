package io.raftkv.config;

import io.raftkv.api.StopCause;
import io.raftkv.util.InvisibleCharacterDetector;

/**
 * One error in a configuration.
 *
 * @param origin the location: {@code config.yaml:12}, a variable name or {@code command line}
 * @param key the affected key; empty if the error concerns the entire file
 * @param file the file or variable to correct
 */
public record ConfigProblem(String origin, String key, String message, StopCause cause, String file) {
    public ConfigProblem(String origin, String key, String message) {
        this(origin, key, message, StopCause.BAD_CONFIG, origin);
    }

    @Override
    public String toString() {
        return origin + ": " + InvisibleCharacterDetector.reveal((key.isEmpty() ? "" : key + ": ") + message);
    }
}
