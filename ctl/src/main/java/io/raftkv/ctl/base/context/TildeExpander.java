package io.raftkv.ctl.base.context;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A path as people write it. A shell puts the home directory in the place of {@code ~} only at the beginning of a word, so
 * it arrives here in {@code --to=~/x}, in variables and in files.
 */
public final class TildeExpander {
    /** Paths are read in many places that cannot speak to the user. */
    private static final Set<String> WARNINGS = ConcurrentHashMap.newKeySet();

    private TildeExpander() {}

    public static Path of(String text) {
        return Path.of(text(text));
    }

    /**
     * The same for a text that may be something else than a path. Earlier versions took the tilde for the name of a
     * directory: what lies there is found.
     */
    public static String text(String text) {
        return text(text, Path.of("").toAbsolutePath());
    }

    static String text(String text, Path workingDirectory) {
        if (!text.equals("~") && !text.startsWith("~/")) {
            return text;
        }
        String expanded = home() + text.substring(1);
        Path literal = workingDirectory.resolve(text);
        if (!Files.exists(literal)) {
            return expanded;
        }
        WARNINGS.add(text + " was interpreted as the existing path " + literal + ", not as " + expanded
                + "; move it to the latter path, and refer to the directory named ~ as ./~, because ~ alone means"
                + " your home directory");
        return text;
    }

    /** Tells, once each, which paths were found in a directory called {@code ~}. */
    public static void flushWarnings(Consumer<String> warningSink) {
        WARNINGS.stream().filter(WARNINGS::remove).forEach(warningSink);
    }

    private static String home() {
        return HomeDirectory.of(System.getenv()).toString();
    }
}
