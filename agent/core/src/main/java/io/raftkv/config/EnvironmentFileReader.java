package io.raftkv.config;

import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the environment file next to the configuration file. For the packaged service itself, systemd reads this file.
 */
public final class EnvironmentFileReader {
    private static final String NAME = "raftkv.env";

    private EnvironmentFileReader() {}

    /**
     * Returns the environment that the service would have, as far as the current user can read it. Validation would
     * otherwise report the secret as missing.
     */
    public static Map<String, String> serviceEnvironment(
            Optional<Path> configuration, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>();
        configuration
                .map(file -> file.toAbsolutePath().resolveSibling(NAME))
                .filter(Files::isReadable)
                .ifPresent(file -> read(file, all));
        all.putAll(environment);
        return all;
    }

    private static void read(Path file, Map<String, String> variables) {
        List<String> lines;
        try {
            // Decoded leniently, because systemd accepts comments in any encoding.
            lines = new String(TextFileReader.bytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException unreadable) {
            return; // systemd would also start the service without this file.
        }
        for (String line : lines) {
            int equals = line.indexOf('=');
            if (equals > 0 && !line.strip().startsWith("#") && !line.strip().startsWith(";")) {
                variables.put(line.substring(0, equals).strip(), ValueParsers.unquote(line.substring(equals + 1)));
            }
        }
    }
}
