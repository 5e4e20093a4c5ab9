package io.raftkv.ctl.feature.restore.keys;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.TerminalEscaper;
import java.text.Normalizer;
import java.text.Normalizer.Form;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A requested key or prefix that exists neither at the restore point nor in the live cluster.
 *
 * @param meant a name that did exist and differs only by a typing or pasting error, or {@code null}
 */
record AbsentKey(String key, String meant) {
    private static final String WILDCARD = "*";

    /**
     * Looks for a similar name to suggest.
     *
     * @param existed tests whether a key existed at the restore point
     */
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

    /**
     * Strips whitespace, Windows line endings and quotes, which usually come from a pasted list rather than the key.
     */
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
                ? name + ": for all keys with this prefix, use "
                        + command("--prefix %s", key.substring(0, key.length() - 1))
                : name;
    }
}
