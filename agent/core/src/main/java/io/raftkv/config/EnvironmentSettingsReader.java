package io.raftkv.config;

import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import io.raftkv.util.ErrorMessages;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads settings from {@code RAFTKV_<SECTION>__<KEY>} variables, and secrets from their dedicated variables. An empty
 * variable counts as unset.
 */
final class EnvironmentSettingsReader {
    static final String JWT_SECRET = "RAFTKV_JWT_SECRET";
    static final String JWT_SECRET_ALSO = "RAFTKV_JWT_SECRET_ALSO";
    static final String JWT_SECRET_FILE = "RAFTKV_JWT_SECRET_FILE";

    /** Matches a line of an environment file, such as the one that the package installs. */
    private static final Pattern ENV_FILE_LINE = Pattern.compile("\\s*#\\s.*|\\s*(?:export\\s+)?RAFTKV_[A-Z_]+=.*");

    private EnvironmentSettingsReader() {}

    static Map<String, RawSetting> read(
            Map<String, String> environment, List<ConfigProblem> problems, List<ConfigProblem> ambiguities) {
        Map<String, ConfigKey<?>> byVariable =
                ConfigKeys.all().stream().collect(Collectors.toMap(ConfigKey::environmentName, Function.identity()));
        Map<String, RawSetting> settings = new HashMap<>();
        new TreeMap<>(environment).forEach((variable, rawValue) -> {
            String value = ValueParsers.unquote(rawValue);
            if (value.isEmpty() || !ConfigKey.looksLikeEnvironmentName(variable)) {
                if (!value.isEmpty()) {
                    intendedName(variable, byVariable.keySet())
                            .ifPresent(name -> ambiguities.add(new ConfigProblem(
                                    variable, byVariable.get(name).name(), "is ignored: write " + name)));
                }
                return;
            }
            ConfigKey<?> key = byVariable.get(variable);
            if (key == null) {
                String name = ConfigKey.nameOfVariable(variable);
                List<String> names =
                        ConfigKeys.all().stream().map(ConfigKey::name).toList();
                String hint = NameSuggester.closeTo(name, names)
                        .map(nearest -> "nearest: " + ConfigKey.variableOf(nearest) + " (" + nearest + ")")
                        .orElseGet(() -> NameSuggester.forSetting(name, names));
                problems.add(new ConfigProblem(variable, "", "unknown key; " + hint));
                return;
            }
            List<String> values = List.of(ConfigKeys.isSecret(key.name()) ? rawValue : value);
            settings.put(key.name(), new RawSetting(values, SettingSource.ENVIRONMENT, variable, rawValue));
        });
        readSecret(environment, settings, problems, ambiguities);
        String secondarySecret = environment.getOrDefault(JWT_SECRET_ALSO, "");
        if (!ValueParsers.unquote(secondarySecret).isEmpty()) {
            settings.put(
                    ConfigKeys.JWT_SECRET_ALSO.name(),
                    RawSetting.of(secondarySecret, SettingSource.ENVIRONMENT, JWT_SECRET_ALSO));
        }
        return settings;
    }

    private static void readSecret(
            Map<String, String> environment,
            Map<String, RawSetting> settings,
            List<ConfigProblem> problems,
            List<ConfigProblem> ambiguities) {
        String key = ConfigKeys.JWT_SECRET.name();
        String value = environment.getOrDefault(JWT_SECRET, "");
        String file = ValueParsers.unquote(environment.getOrDefault(JWT_SECRET_FILE, ""));
        if (ValueParsers.unquote(value).isEmpty()) {
            value = "";
        }
        if (!value.isEmpty() && !file.isEmpty()) {
            problems.add(new ConfigProblem(JWT_SECRET_FILE, key, JWT_SECRET + " is set too: keep only one of them"));
        } else if (!value.isEmpty()) {
            settings.put(key, RawSetting.of(value, SettingSource.ENVIRONMENT, JWT_SECRET));
        } else if (!file.isEmpty()) {
            try {
                String secret = readSecretFile(Path.of(file));
                settings.put(key, RawSetting.of(secret, SettingSource.ENVIRONMENT, JWT_SECRET_FILE));
                if (secret.lines().anyMatch(line -> ENV_FILE_LINE.matcher(line).matches())) {
                    ambiguities.add(new ConfigProblem(
                            JWT_SECRET_FILE,
                            key,
                            file
                                    + " contains comments or variables, which would become part of the secret: put"
                                    + " only the secret in the file"));
                }
            } catch (TextEncodingException e) {
                problems.add(new ConfigProblem(JWT_SECRET_FILE, key, e.getMessage()));
            } catch (IOException | IllegalArgumentException e) {
                problems.add(new ConfigProblem(JWT_SECRET_FILE, key, describeReadFailure(file, e)));
            }
        }
    }

    /**
     * Returns the known variable that differs from this one only in underscores or case. Names that are merely similar
     * may belong to other software; Kubernetes, for example, sets {@code RAFTKV_SERVICE_HOST}.
     */
    private static Optional<String> intendedName(String variable, Set<String> known) {
        return known.stream()
                .filter(name -> normalize(name).equals(normalize(variable)))
                .findFirst();
    }

    private static String normalize(String variable) {
        return variable.replace("_", "").toUpperCase(Locale.ROOT);
    }

    /**
     * Reads a secret file. Members derive the cluster token from the secret, so all of a UTF-8 file is significant,
     * even a byte order mark, as in version 1.0.0. Only trailing whitespace, such as a final line break, is removed.
     */
    private static String readSecretFile(Path file) throws IOException {
        byte[] bytes = TextFileReader.bytes(file);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .stripTrailing();
        } catch (CharacterCodingException e) {
            return ValueParsers.unquote(TextFileReader.decode(file.toString(), bytes));
        }
    }

    /** Shows the variable's value only if it names an existing directory or a file in one: it may be the secret itself. */
    private static String describeReadFailure(String file, Exception failure) {
        int slash = file.lastIndexOf('/');
        if (new File(file).exists() || (slash > 0 && new File(file.substring(0, slash)).isDirectory())) {
            return "cannot read " + file + ": " + ErrorMessages.reason(failure);
        }
        return "cannot read the file: the path is not accessible, and is not shown because it may be the secret itself;"
                + " to pass the secret directly, use " + JWT_SECRET;
    }
}
