package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.regex.PatternSyntaxException;

/** A glob that matches a whole path or key, or only its last segment. */
final class KeyGlob {
    private final PathMatcher matcher;

    /** @param option the option's name, for the error message */
    KeyGlob(String option, String glob) {
        try {
            matcher = FileSystems.getDefault().getPathMatcher("glob:" + glob);
        } catch (PatternSyntaxException e) {
            throw new CtlException(ExitCode.USAGE, option + " is not a valid glob: " + e.getDescription(), null, e);
        }
    }

    boolean matches(Path path) {
        return matcher.matches(path) || (path.getFileName() != null && matcher.matches(path.getFileName()));
    }

    /** Only a wildcard matches a zero byte, which no path can contain, or a line break, at which {@code **} would stop. */
    boolean matches(String key) {
        return matches(Path.of(key.replaceAll("[\\x00\\v]", "\uFFFD")));
    }
}
