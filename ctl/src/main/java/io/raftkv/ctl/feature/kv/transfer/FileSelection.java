package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.ctl.feature.kv.syntax.KeyGlob;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Selects the files that {@code kv import --dir} reads, by their relative paths. The same rules select the keys that
 * {@code --prune} may delete, so a skipped file never loses its key.
 */
final class FileSelection {
    /** The directories in which Kubernetes keeps the versions of a mounted ConfigMap or Secret. */
    static final Pattern VOLUME_VERSION = Pattern.compile("\\.\\.(data|data_tmp|\\d{4}_[\\d_.]+)");

    private static final Pattern TEMPORARY_FILE = Pattern.compile(
            "\\.DS_Store|Thumbs\\.db|desktop\\.ini|\\.~lock\\..*#|\\..+\\.sw[a-p]|.+~|#.+#|\\.#.+|\\._.+");

    private final Predicate<String> include;
    private final List<Predicate<String>> excludes;

    FileSelection(Optional<String> include, List<String> excludes) {
        this.include = include.map(glob -> matcher("--include", glob.endsWith("/") ? glob + "**" : glob))
                .orElse(path -> true);
        this.excludes = excludes.stream()
                .map(glob -> matcher("--exclude", glob.replaceFirst("/$", "")))
                .toList();
    }

    /** A leading {@code /} or {@code ./} anchors a glob to the top directory. */
    private static Predicate<String> matcher(String option, String text) {
        KeyGlob glob = new KeyGlob(option, text);
        String anchor = text.startsWith("./") ? "./" : text.startsWith("/") ? "/" : "";
        return path -> glob.matches(anchor + path);
    }

    /** Never selects a Consul folder key, because no file can represent it. */
    boolean selects(String path) {
        return !name(path).isEmpty() && includes(path) && !excludes(path) && !isTemporary(path);
    }

    boolean includes(String path) {
        return include.test(path);
    }

    /** Returns whether the path or one of its directories is excluded, or is metadata of Git or Kubernetes. */
    boolean excludes(String path) {
        for (int end = path.length(); end > 0; end = path.lastIndexOf('/', end - 1)) {
            String part = path.substring(0, end);
            if (name(part).equals(GitCheckout.METADATA)
                    || VOLUME_VERSION.matcher(name(part)).matches()
                    || excludes.stream().anyMatch(glob -> glob.test(part))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a file manager or an editor created the file. */
    static boolean isTemporary(String path) {
        return TEMPORARY_FILE.matcher(name(path)).matches();
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
