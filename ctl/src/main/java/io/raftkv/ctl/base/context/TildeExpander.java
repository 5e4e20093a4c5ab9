package io.raftkv.ctl.base.context;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Expands a leading {@code ~} in a path to the home directory. A shell expands it only at the start of a word, so it
 * arrives unexpanded in {@code --to=~/x}, variables and files.
 */
public final class TildeExpander {
    /** Warnings are deferred, because many callers have no access to the user's output. */
    private static final Set<String> WARNINGS = ConcurrentHashMap.newKeySet();

    private TildeExpander() {}

    public static Path of(String text) {
        return Path.of(text(text));
    }

    /**
     * Expands a string that need not be a path. Earlier versions treated the tilde as a directory name, so an existing
     * literal path takes precedence.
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

    /** Reports each path that was found in a directory named {@code ~}, once. */
    public static void flushWarnings(Consumer<String> warningSink) {
        WARNINGS.stream().filter(WARNINGS::remove).forEach(warningSink);
    }

    private static String home() {
        return HomeDirectoryLocator.of(System.getenv()).toString();
    }
}
