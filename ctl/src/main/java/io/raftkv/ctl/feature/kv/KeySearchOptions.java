package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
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
            description = "List only keys whose value contains this Java regular expression. '(?i)' ignores case.")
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
        try {
            Pattern values = regex == null ? null : Pattern.compile(regex, Pattern.MULTILINE | Pattern.UNICODE_CASE);
            return key ->
                    (names.isEmpty() || names.get().matches(key.path("key").asText(key.asText())))
                            && (values == null || contains(values, KeyRecord.parse(key)));
        } catch (PatternSyntaxException e) {
            throw new CtlException(ExitCode.USAGE, "--grep is not a valid expression: " + e.getDescription(), null, e);
        }
    }

    private static boolean contains(Pattern pattern, KeyRecord key) {
        try {
            return pattern.matcher(Bytes.wrap(key.value()).toUtf8()).find();
        } catch (StackOverflowError e) { // Java recurses for each repetition of a group
            String problem = "--grep repeats a group too often in " + KeyRecord.displayName(key.key());
            throw new CtlException(ExitCode.USAGE, problem, "use a character class, such as [ab]* for (a|b)*", e);
        }
    }
}
