package io.raftkv.config;

import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the environment file next to the configuration file. For the packaged service itself, systemd reads this file.
 */
public final class EnvironmentFileReader {
    private static final String NAME = "raftkv.env";
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Pattern EXPORT = Pattern.compile("export\\s+(\\w+)");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\"'#]*)\\s#.*");
    private static final Pattern EXPANSION = Pattern.compile("[^']*\\$[({].*");

    private EnvironmentFileReader() {}

    /**
     * Returns the environment that the service would have, as far as the current user can read it. Validation would
     * otherwise report the secret as missing.
     */
    public static Map<String, String> serviceEnvironment(
            Optional<Path> configuration, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>();
        for (Assignment assignment : assignments(configuration)) {
            if (assignment.hasValidName()) {
                all.put(assignment.name(), ValueParsers.unquote(assignment.value()));
            }
        }
        all.putAll(environment);
        return all;
    }

    /**
     * Finds the lines that are written for a shell, and that systemd ignores or reads differently. The problems never
     * quote a value, which may be a secret.
     *
     * @param environment the process's variables, which show whether a shell has read the file instead
     */
    public static List<ConfigProblem> mistakes(Optional<Path> configuration, Map<String, String> environment) {
        List<ConfigProblem> problems = new ArrayList<>();
        for (Assignment assignment : assignments(configuration)) {
            Matcher exported = EXPORT.matcher(assignment.name());
            if (exported.matches() && !environment.containsKey(exported.group(1))) {
                problems.add(new ConfigProblem(
                        assignment.origin(), exported.group(1), "systemd ignores this line: remove the word 'export'"));
            } else if (assignment.name().startsWith(BYTE_ORDER_MARK + "RAFTKV_")) {
                problems.add(new ConfigProblem(
                        assignment.origin(),
                        "",
                        "systemd ignores this line: save the file as UTF-8 without a byte order mark"));
            } else if (assignment.hasValidName()
                    && TRAILING_COMMENT.matcher(assignment.value()).matches()) {
                problems.add(new ConfigProblem(
                        assignment.origin(),
                        assignment.name(),
                        "systemd makes the comment part of the value: put it on a line of its own"));
            } else if (assignment.hasValidName()
                    && EXPANSION.matcher(assignment.value()).matches()) {
                problems.add(new ConfigProblem(
                        assignment.origin(),
                        assignment.name(),
                        "systemd does not expand $(…) or ${…}: write the value itself"));
            }
        }
        return problems;
    }

    private record Assignment(String origin, String name, String value) {

        boolean hasValidName() {
            return name.matches("[A-Za-z_]\\w*");
        }
    }

    private static List<Assignment> assignments(Optional<Path> configuration) {
        if (configuration.isEmpty()) {
            return List.of();
        }
        Path file = configuration.get().toAbsolutePath().resolveSibling(NAME);
        List<String> lines;
        try {
            // Decoded leniently, because systemd accepts comments in any encoding.
            lines = new String(TextFileReader.bytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException unreadable) {
            return List.of(); // systemd would also start the service without this file.
        }
        List<Assignment> assignments = new ArrayList<>();
        for (int at = 0; at < lines.size(); at++) {
            String origin = file + ":" + (at + 1);
            String line = lines.get(at).strip();
            int equals = line.indexOf('=');
            if (equals > 0 && !line.startsWith("#") && !line.startsWith(";")) {
                StringBuilder value = new StringBuilder(line.substring(equals + 1));
                while (lines.get(at).endsWith("\\") && at + 1 < lines.size()) {
                    value.setLength(value.length() - 1);
                    value.append(lines.get(++at));
                }
                assignments.add(new Assignment(
                        origin,
                        line.substring(0, equals).strip(),
                        value.toString().strip()));
            }
        }
        return assignments;
    }
}
