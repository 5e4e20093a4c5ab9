package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.client.PercentEncoder;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The location and connection settings of an S3 repository, such as
 * {@code s3://bucket/prefix?endpoint=https://host:9000}. Missing settings are taken from the AWS CLI's environment
 * variables. An address never contains a secret. This class does not depend on the SDK.
 *
 * @param prefix the key prefix of all objects; either empty or ending with a slash
 * @param settings the settings, keyed by this class's constants
 */
public record S3Address(String bucket, String prefix, Map<String, String> settings) {
    static final String ENDPOINT = "endpoint";
    static final String REGION = "region";
    static final String PATH_STYLE = "path_style";
    static final String CA_FILE = "ca_file";
    static final String PROFILE = "profile";
    static final String CONFIG_FILE = "config_file";
    static final String CREDENTIALS_FILE = "credentials_file";
    /** The setting that reads the repository as of an earlier time, using the bucket's object versions. */
    static final String AS_OF = "as_of";

    private static final List<String> NAMES =
            List.of(ENDPOINT, REGION, PATH_STYLE, CA_FILE, PROFILE, CONFIG_FILE, CREDENTIALS_FILE, AS_OF);
    private static final List<String> FILES = List.of(CA_FILE, CONFIG_FILE, CREDENTIALS_FILE);

    /** The environment variables for each setting, in order of precedence. */
    private static final Map<String, List<String>> VARIABLES = Map.of(
            ENDPOINT, List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
            REGION, List.of("AWS_REGION", "AWS_DEFAULT_REGION"),
            CA_FILE, List.of("AWS_CA_BUNDLE"),
            PROFILE, List.of("AWS_PROFILE"),
            CONFIG_FILE, List.of("AWS_CONFIG_FILE"),
            CREDENTIALS_FILE, List.of("AWS_SHARED_CREDENTIALS_FILE"));

    static final String KEY_VARIABLE = "AWS_ACCESS_KEY_ID";

    /**
     * Parses a repository address.
     *
     * @throws CtlException if the address has no bucket or has an unknown setting
     */
    static S3Address of(RepositoryAddress address) {
        String[] parts = address.location().split("/", 2);
        if (parts[0].isEmpty()) {
            throw CtlException.usage("the address has no bucket name", "s3://BUCKET/PREFIX");
        }
        String prefix = parts.length == 1 ? "" : parts[1].replaceAll("^/+|/+$", "");
        Map<String, String> settings = new LinkedHashMap<>(settings(address));
        for (String name : settings.keySet()) {
            if (!NAMES.contains(name)) {
                // Omit the value, which could be a secret.
                throw CtlException.usage(
                        "unknown setting '" + name + "' in the S3 repository address",
                        "the settings are " + String.join(", ", NAMES)
                                + "; credentials belong in an AWS profile or in AWS_ACCESS_KEY_ID and"
                                + " AWS_SECRET_ACCESS_KEY");
            }
        }
        settings.computeIfPresent(ENDPOINT, (name, url) -> withScheme(url));
        settings.computeIfPresent(PATH_STYLE, S3Address::parseFlag);
        return new S3Address(parts[0], prefix.isEmpty() ? "" : prefix + "/", settings);
    }

    private static Map<String, String> settings(RepositoryAddress address) {
        try {
            return address.settings();
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, e.getMessage(), "s3://BUCKET/PREFIX?region=REGION", e);
        }
    }

    private static String parseFlag(String name, String value) {
        try {
            return String.valueOf(ValueParsers.bool(value));
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(name + ": " + e.getMessage(), e);
        }
    }

    private static String withScheme(String endpoint) {
        return endpoint.contains("://") ? endpoint : "https://" + endpoint;
    }

    Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name));
    }

    /** Returns the as-of time, or empty to use the current state. */
    Optional<Instant> asOf() {
        try {
            return setting(AS_OF).map(time -> HumanTime.parse(time, Instant.now(), ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(AS_OF + ": " + e.getMessage(), e);
        }
    }

    /** Returns a copy whose missing settings are filled in from the environment. */
    S3Address withEnvironment(Map<String, String> environment) {
        Map<String, String> complete = new LinkedHashMap<>(settings);
        Path home = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
        VARIABLES.forEach((name, variables) -> variables.stream()
                .map(variable -> environment.getOrDefault(variable, ""))
                .filter(value -> !value.isBlank())
                .findFirst()
                .ifPresent(value -> complete.putIfAbsent(name, name.equals(ENDPOINT) ? withScheme(value) : value)));
        complete.putIfAbsent(CONFIG_FILE, home.resolve(".aws/config").toString());
        complete.putIfAbsent(CREDENTIALS_FILE, home.resolve(".aws/credentials").toString());
        for (String name : FILES) {
            complete.computeIfPresent(name, (same, file) -> absolute(file, home));
        }
        return new S3Address(bucket, prefix, complete);
    }

    private static String absolute(String file, Path home) {
        Path path = file.startsWith("~/") ? home.resolve(file.substring(2)) : Path.of(file);
        return path.toAbsolutePath().normalize().toString();
    }

    /**
     * Returns an equivalent address for a scheduled job on this host, which has neither the current environment nor the
     * current home directory.
     *
     * @throws CtlException if the credentials exist only in the environment
     */
    public static RepositoryAddress selfContained(RepositoryAddress address, Map<String, String> environment) {
        S3Address given = of(address);
        if (given.setting(PROFILE).isEmpty()
                && !environment.getOrDefault(KEY_VARIABLE, "").isBlank()) {
            throw CtlException.refused(
                    "a scheduled job cannot use the credentials from this shell's " + KEY_VARIABLE,
                    "save the credentials in a profile (aws configure --profile raftkv), and add"
                            + " profile=raftkv to the repository address");
        }
        Map<String, String> selfContained =
                new LinkedHashMap<>(given.withEnvironment(environment).settings());
        selfContained
                .entrySet()
                .removeIf(each -> FILES.contains(each.getKey()) && !Files.exists(Path.of(each.getValue())));
        String query = selfContained.entrySet().stream()
                .map(each -> each.getKey() + "=" + PercentEncoder.encodeQuery(each.getValue()))
                .collect(Collectors.joining("&"));
        return new RepositoryAddress(address.key() + (query.isEmpty() ? "" : "?" + query));
    }

    /** Returns the URL without settings, in the AWS CLI's format. */
    String url() {
        return "s3://" + bucket + "/" + prefix;
    }
}
