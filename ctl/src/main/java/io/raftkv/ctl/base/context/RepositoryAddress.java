package io.raftkv.ctl.base.context;

import io.raftkv.util.Check;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a repository is: a directory of this machine, or a URL such as {@code s3://bucket/prefix?region=eu-west-1}.
 *
 * @param text a path, or a URL
 */
public record RepositoryAddress(String text) {
    private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://([^?]*)(?:\\?(.*))?");
    private static final Pattern PASSWORD = Pattern.compile("[^/@]*:[^/]*@.*");
    private static final String FILE = "file";

    public RepositoryAddress {
        Check.argument(!text.isBlank(), "the repository address is empty");
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            // Without repeating it: the message may end up in a log.
            Check.argument(
                    !PASSWORD.matcher(url.group(2)).matches(),
                    "a repository address must not contain a password, because other users could read it"
                            + " in the process list");
            String location = url.group(2).replaceAll("/+$", "");
            text = url.group(1).toLowerCase(Locale.ROOT).equals(FILE)
                    ? decode(url.group(2))
                    : url.group(1).toLowerCase(Locale.ROOT) + "://" + location
                            + (url.group(3) == null ? "" : "?" + url.group(3));
        }
    }

    public static RepositoryAddress of(Path directory) {
        return new RepositoryAddress(directory.toString());
    }

    /** The kind of a remote place, such as {@code s3}; empty for a directory of this machine. */
    public Optional<String> scheme() {
        Matcher url = URL.matcher(text);
        return url.matches() ? Optional.of(url.group(1)) : Optional.empty();
    }

    /** Of this machine; empty for a remote place. */
    public Optional<Path> directory() {
        return scheme().isPresent() ? Optional.empty() : Optional.of(Path.of(text));
    }

    /** What follows {@code ://}, without settings: the host or the bucket, and the path in it. */
    public String location() {
        Matcher url = URL.matcher(text);
        return url.matches() ? url.group(2) : text;
    }

    /** What follows the question mark, by name: how to reach the place. */
    public Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        Matcher url = URL.matcher(text);
        if (url.matches() && url.group(3) != null) {
            for (String setting : url.group(3).split("&")) {
                int equals = setting.indexOf('=');
                Check.argument(equals > 0, "'%s' in the repository address is not NAME=VALUE", setting);
                settings.put(decode(setting.substring(0, equals)), decode(setting.substring(equals + 1)));
            }
        }
        return settings;
    }

    /** A plus sign is one: names of files have them more often than spaces. */
    public static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** The same with the settings of another address for this place, where it has none of its own. */
    public RepositoryAddress withDefaultsFrom(RepositoryAddress defaults) {
        String own = text.contains("?") ? text.substring(text.indexOf('?') + 1) : "";
        boolean complete =
                directory().isPresent() || own.isEmpty() || defaults.settings().isEmpty();
        // Of two settings with the same name, the last one counts.
        return complete ? this : new RepositoryAddress(defaults.text() + "&" + own);
    }

    /** The same from every directory, without settings. */
    public String key() {
        return directory()
                .map(path -> path.toAbsolutePath().normalize().toString())
                .orElseGet(() -> scheme().orElseThrow() + "://" + location());
    }

    /** The same from every directory. */
    public RepositoryAddress absolute() {
        return directory().map(path -> of(path.toAbsolutePath().normalize())).orElse(this);
    }

    @Override
    public String toString() {
        return text;
    }

    /** A repository without a name is called as its directory is, as far as that is a name. */
    public String defaultName() {
        String last = String.valueOf(Path.of(location()).getFileName()).replaceAll("[^A-Za-z0-9._-]", "-");
        return last.matches("[A-Za-z0-9].*") ? last : "r" + last;
    }
}
