package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.feature.kv.syntax.KeyGlob;
import io.raftkv.ctl.feature.kv.syntax.LinearRegex;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The {@code --match} and {@code --grep} options of {@code kv list}. */
final class KeySearchOptions {
    @Option(
            names = "--match",
            paramLabel = "GLOB",
            description = "List only keys whose whole name or last segment matches. '**' also matches '/'.")
    private String glob;

    @Option(
            names = "--grep",
            paramLabel = "REGEX",
            description = "List only keys whose value contains this RE2 regular expression. '(?i)' ignores case.")
    private String regex;

    boolean isGiven() {
        return glob != null || regex != null;
    }

    boolean needsValues() {
        return regex != null;
    }

    /** Returns a test for keys in the format of {@code GET /keys}. */
    Predicate<JsonNode> filter() {
        Optional<KeyGlob> names = Optional.ofNullable(glob).map(text -> new KeyGlob("--match", text));
        Optional<Pattern> values = Optional.ofNullable(regex).map(text -> LinearRegex.compile("--grep", text));
        return key -> (names.isEmpty() || names.get().matches(key.path("key").asText(key.asText())))
                && (values.isEmpty() || contains(values.get(), KeyRecord.parse(key)));
    }

    /** RE2 ends a line only at LF, so a value with CRLF is also searched without its carriage returns. */
    private static boolean contains(Pattern pattern, KeyRecord key) {
        String value = Bytes.wrap(key.value()).toUtf8();
        return pattern.matcher(value).find()
                || (value.contains("\r\n")
                        && pattern.matcher(value.replace("\r\n", "\n")).find());
    }
}
