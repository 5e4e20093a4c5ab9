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
 * The location of a backup repository: a local directory, or a URL such as {@code s3://bucket/prefix?region=eu-west-1}.
 *
 * @param text a path or URL
 */
public record RepositoryAddress(String text) {
    private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://([^?]*)(?:\\?(.*))?");
    private static final Pattern PASSWORD = Pattern.compile("[^/@]*:[^/]*@.*");
    private static final String FILE = "file";

    public RepositoryAddress {
        Check.argument(!text.isBlank(), "the repository address is empty");
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            // Omit the address from the message, which may be logged.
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

    /** Returns the URL scheme, such as {@code s3}, or empty for a local directory. */
    public Optional<String> scheme() {
        Matcher url = URL.matcher(text);
        return url.matches() ? Optional.of(url.group(1)) : Optional.empty();
    }

    /** Returns the local directory, or empty for a remote repository. */
    public Optional<Path> directory() {
        return scheme().isPresent() ? Optional.empty() : Optional.of(Path.of(text));
    }

    /** Returns the host or bucket and the path: the part after {@code ://}, without the settings. */
    public String location() {
        Matcher url = URL.matcher(text);
        return url.matches() ? url.group(2) : text;
    }

    /** Returns the connection settings from the query string, by name. */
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

    /** Decodes percent escapes. Plus signs are kept, because they are more common in file names than spaces. */
    public static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Fills in settings that this address lacks from another address of the same repository. */
    public RepositoryAddress withDefaultsFrom(RepositoryAddress defaults) {
        String own = text.contains("?") ? text.substring(text.indexOf('?') + 1) : "";
        boolean complete = directory().isPresent()
                || own.isEmpty()
                || settings().keySet().containsAll(defaults.settings().keySet());
        // If a setting appears twice, the last value wins.
        return complete ? this : new RepositoryAddress(defaults.text() + "&" + own);
    }

    /** Returns an identifier that is independent of the working directory and the settings. */
    public String key() {
        return directory()
                .map(path -> path.toAbsolutePath().normalize().toString())
                .orElseGet(() -> scheme().orElseThrow() + "://" + location());
    }

    /** Returns an equivalent address that is independent of the working directory. */
    public RepositoryAddress absolute() {
        return directory().map(path -> of(path.toAbsolutePath().normalize())).orElse(this);
    }

    @Override
    public String toString() {
        return text;
    }

    /** Derives a valid name for an unnamed repository from its directory name. */
    public String defaultName() {
        String last = String.valueOf(Path.of(location()).getFileName()).replaceAll("[^A-Za-z0-9._-]", "-");
        return last.matches("[A-Za-z0-9].*") ? last : "r" + last;
    }
}
