package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.PercentEncoder;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.SshLogin;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A parsed SFTP repository address, such as {@code sftp://user@host:port/path?ssh_config=FILE&identity=FILE}.
 *
 * @param directory the path on the server, relative to the login directory unless it starts with a slash
 */
public record SftpLocation(RepositoryAddress address, SshLogin login, String directory) {
    public static final String SCHEME = "sftp";

    private static final String CONFIGURATION = "ssh_config";
    private static final String IDENTITY = "identity";
    private static final String HOME = "~/";
    private static final Pattern LOCATION =
            Pattern.compile("((?:[^/\\s]+@)?(?:\\[[0-9A-Fa-f:.%]+]|[^-:@/\\s\\[][^:@/\\s]*)(:\\d{1,5})?)(/.*)?");
    /** Matches destinations that can be passed to ssh literally. In a URL, ssh would decode other characters. */
    private static final Pattern PLAIN_LOGIN = Pattern.compile("[^:%\\[]+");

    /**
     * Parses a repository address.
     *
     * @param environment this process's environment, whose home directory may be another user's under sudo
     * @throws CtlException with {@link ExitCode#USAGE} if the address is invalid
     */
    public static SftpLocation of(RepositoryAddress address, Map<String, String> environment) {
        Matcher matcher = LOCATION.matcher(address.location());
        if (!matcher.matches()) {
            throw CtlException.usage(
                    "'" + address + "' is not a valid SFTP address",
                    "e.g. sftp://backup@host/srv/raftkv, or with a port: sftp://backup@host:2222/srv/raftkv");
        }
        Map<String, String> settings = settings(address, environment);
        String login = PLAIN_LOGIN.matcher(matcher.group(1)).matches()
                ? matcher.group(1)
                : "ssh://" + matcher.group(1).replaceAll("@(?=.*@)", "%40");
        return new SftpLocation(
                address,
                new SshLogin(
                        address.key(),
                        login,
                        Optional.ofNullable(settings.get(CONFIGURATION)).map(Path::of),
                        Optional.ofNullable(settings.get(IDENTITY)).map(Path::of)),
                directory(address, matcher.group(3)));
    }

    private static String directory(RepositoryAddress address, String path) {
        if (path == null) {
            return ".";
        }
        String decoded;
        try {
            decoded = RepositoryAddress.decode(path).replaceAll("^/+", "/");
        } catch (IllegalArgumentException e) {
            throw CtlException.usage("'" + address + "': a percent sign in an address must be encoded as %25", e);
        }
        return decoded.equals("/~")
                ? "."
                : decoded.startsWith("/" + HOME) ? decoded.substring(1 + HOME.length()) : decoded;
    }

    /** Returns the settings with absolute file paths, because an address is used from many working directories. */
    private static Map<String, String> settings(RepositoryAddress address, Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        Map<String, String> settings = new LinkedHashMap<>();
        try {
            settings.putAll(address.settings());
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(e.getMessage(), e);
        }
        for (Map.Entry<String, String> each : settings.entrySet()) {
            if (!List.of(CONFIGURATION, IDENTITY).contains(each.getKey())) {
                throw CtlException.usage(
                        "unknown setting '" + each.getKey() + "' in the " + SCHEME + ":// repository address",
                        "the supported settings are " + CONFIGURATION + "=FILE and " + IDENTITY + "=FILE");
            }
            String file = each.getValue().startsWith(HOME)
                    ? Path.of(home, each.getValue().substring(HOME.length())).toString()
                    : each.getValue();
            if (!file.startsWith("/")) {
                throw CtlException.usage(
                        each.getKey() + "=" + file + " in the repository address must be an absolute path",
                        each.getKey() + "=" + Path.of(file).toAbsolutePath().normalize());
            }
            each.setValue(file);
        }
        return settings;
    }

    /**
     * Returns an equivalent address for later runs, which have a different home directory and environment.
     *
     * @throws CtlException if a file in the address cannot be read
     */
    public static RepositoryAddress selfContained(RepositoryAddress address, Map<String, String> environment) {
        Map<String, String> settings = settings(address, environment);
        String configuration = environment.getOrDefault(HostConnector.SSH_CONFIG, "");
        if (!configuration.isBlank()) {
            settings.putIfAbsent(
                    CONFIGURATION,
                    Path.of(configuration).toAbsolutePath().normalize().toString());
        }
        settings.forEach((name, file) -> {
            if (!Files.isReadable(Path.of(file))) {
                throw new CtlException(ExitCode.NOT_FOUND, name + ": there is no readable file " + file);
            }
        });
        return new RepositoryAddress(address.key()
                + settings.entrySet().stream()
                        .map(each -> each.getKey() + "=" + PercentEncoder.encodeQuery(each.getValue()))
                        .collect(Collectors.joining("&", settings.isEmpty() ? "" : "?", "")));
    }
}
