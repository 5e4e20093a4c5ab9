package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.base.output.TerminalEscaper;
import java.text.Normalizer;
import java.text.Normalizer.Form;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A name that was given, and under which there was nothing then and is nothing now.
 *
 * @param meant the name that there was, if only the way of typing or pasting it makes the difference; or else {@code
 *     null}
 */
record AbsentKey(String key, String meant) {
    private static final String WILDCARD = "*";

    /** @param existed whether there was a key of that name */
    static AbsentKey of(String key, Predicate<String> existed) {
        String clean = Normalizer.normalize(stripPasteArtifacts(key).replaceFirst("^/+", ""), Form.NFC);
        Optional<String> meant = Stream.of(
                        stripPasteArtifacts(key),
                        key.replaceFirst("^/+", ""),
                        '/' + key,
                        clean,
                        Normalizer.normalize(clean, Form.NFD),
                        clean.toLowerCase(Locale.ROOT),
                        clean.toUpperCase(Locale.ROOT))
                .distinct()
                .filter(each -> !each.isEmpty() && !each.equals(key))
                .filter(existed)
                .findFirst();
        boolean list = meant.isEmpty()
                && key.contains(",")
                && Arrays.stream(key.split(","))
                        .map(String::strip)
                        .anyMatch(each -> !each.isEmpty() && existed.test(each));
        return new AbsentKey(
                key, list ? key.replace(",", " ").replaceAll("\\s+", " ").strip() : meant.orElse(null));
    }

    /** Blanks, line ends of Windows and quotes belong to a list, seldom to a key. */
    private static String stripPasteArtifacts(String key) {
        String bare = key.strip().replaceFirst("^\uFEFF", "");
        boolean quoted = bare.length() > 1 && bare.charAt(0) == bare.charAt(bare.length() - 1);
        return quoted && (bare.startsWith("'") || bare.startsWith("\"")) ? bare.substring(1, bare.length() - 1) : bare;
    }

    String describe() {
        String name =
                "'" + TerminalEscaper.escapeMessage(key).replace("\n", "\\n").replace("\t", "\\t") + "'";
        if (meant != null) {
            return name + ": did you mean " + meant + "?";
        }
        return key.endsWith(WILDCARD)
                ? name + ": for all keys with this prefix, use --prefix " + key.substring(0, key.length() - 1)
                : name;
    }
}
