package io.raftkv.config;

import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML file into settings with line numbers. It uses only the node tree, so the file cannot cause objects to be
 * instantiated.
 */
final class YamlSettingsReader {
    private final String file;
    private final Optional<Map<String, String>> environment;
    private final List<ConfigProblem> problems;
    private final Map<String, RawSetting> settings = new HashMap<>();
    private final Set<String> keys =
            ConfigKeys.all().stream().map(ConfigKey::name).collect(Collectors.toCollection(TreeSet::new));
    private final Set<String> sections = new TreeSet<>();
    private final Set<String> unexpanded = new TreeSet<>();

    private YamlSettingsReader(String file, Optional<Map<String, String>> environment, List<ConfigProblem> problems) {
        this.file = file;
        this.environment = environment;
        this.problems = problems;
        for (String key : keys) {
            for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', dot + 1)) {
                sections.add(key.substring(0, dot));
            }
        }
    }

    /**
     * Reads a file and expands its variables.
     *
     * @param problems collects the file's errors
     */
    static Map<String, RawSetting> read(Path file, Map<String, String> environment, List<ConfigProblem> problems) {
        YamlSettingsReader reading = new YamlSettingsReader(file.toString(), Optional.of(environment), problems);
        try {
            reading.read(TextFileReader.read(file));
        } catch (TextEncodingException e) {
            problems.add(new ConfigProblem(file.toString(), "", e.reason()));
        } catch (NoSuchFileException e) {
            problems.add(new ConfigProblem(file.toString(), "", "no such file"));
        } catch (AccessDeniedException e) {
            problems.add(new ConfigProblem(file.toString(), "", "permission denied; try with sudo"));
        } catch (IOException e) {
            problems.add(new ConfigProblem(file.toString(), "", "cannot be read: " + ErrorMessages.reason(e)));
        }
        return reading.settings;
    }

    /** Reads a file without expanding its variables, which belong to another host. */
    static YamlSettingsReader written(String name, Reader text, List<ConfigProblem> problems) {
        YamlSettingsReader reading = new YamlSettingsReader(name, Optional.empty(), problems);
        try {
            StringWriter content = new StringWriter();
            text.transferTo(content);
            reading.read(content.toString());
        } catch (IOException e) {
            problems.add(new ConfigProblem(name, "", "cannot be read: " + ErrorMessages.reason(e)));
        }
        return reading;
    }

    Map<String, RawSetting> settings() {
        return settings;
    }

    /** Returns the keys whose values contain unexpanded variables. */
    Set<String> unexpanded() {
        return unexpanded;
    }

    private void read(String text) {
        int first = problems.size();
        parse(new StringReader(text));
        if (problems.size() > first) {
            ConfigProblem problem = problems.get(first);
            String message = problem.message() + ConfigProblem.invisibleCharacterHint(text);
            problems.set(first, new ConfigProblem(problem.origin(), problem.key(), message));
        }
    }

    private void parse(Reader text) {
        try {
            Node root = new Yaml(new LoaderOptions()).compose(text);
            if (root != null) {
                readSection("", root);
            }
        } catch (MarkedYAMLException e) {
            int line = e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1;
            problems.add(new ConfigProblem(file + ":" + line, "", "not valid YAML: " + e.getProblem()));
        } catch (YAMLException e) {
            problems.add(new ConfigProblem(file, "", "cannot be read: " + e.getMessage()));
        }
    }

    private void readSection(String section, Node node) {
        if (isNull(node)) {
            return;
        }
        if (!(node instanceof MappingNode mapping)) {
            problem(node, section, "must be a section with keys in it");
            return;
        }
        for (NodeTuple tuple : mapping.getValue()) {
            if (tuple.getKeyNode() instanceof ScalarNode name) {
                String written = section.isEmpty() ? name.getValue() : section + "." + name.getValue();
                readEntry(written, tuple);
            } else {
                problem(tuple.getKeyNode(), section, "a key must be a plain word");
            }
        }
    }

    private void readEntry(String written, NodeTuple tuple) {
        if (sections.contains(written)) {
            readSection(written, tuple.getValueNode());
        } else if (keys.contains(written)) {
            readValue(written, tuple);
        } else {
            boolean isSection = tuple.getValueNode() instanceof MappingNode;
            problem(
                    tuple.getKeyNode(),
                    written,
                    "unknown " + (isSection ? "section; " : "key; ")
                            + NameSuggester.forSetting(written, isSection ? sections : keys));
        }
    }

    private void readValue(String key, NodeTuple tuple) {
        Node node = tuple.getValueNode();
        if (isNull(node)) {
            return;
        }
        if (settings.containsKey(key)) {
            problem(
                    tuple.getKeyNode(),
                    key,
                    "is already set at " + settings.get(key).origin());
            return;
        }
        List<String> values = new ArrayList<>();
        boolean listAllowed = ConfigKeys.LISTS.contains(key);
        if (node instanceof SequenceNode sequence && listAllowed) {
            sequence.getValue().forEach(element -> addScalar(key, element, values));
        } else {
            addScalar(key, node, values);
        }
        boolean isExpanded = environment.isPresent() && node instanceof ScalarNode && !values.isEmpty();
        String written = isExpanded ? expanded((ScalarNode) node, UnaryOperator.identity()) : "";
        settings.put(key, new RawSetting(values, SettingSource.FILE, origin(node), written));
    }

    private String expanded(ScalarNode scalar, UnaryOperator<String> reading) {
        return VariableExpander.expand(scalar.getValue(), environment.orElseThrow(), reading);
    }

    private void addScalar(String key, Node node, List<String> values) {
        if (!(node instanceof ScalarNode scalar)) {
            problem(node, key, "must be a single value");
            return;
        }
        try {
            if (environment.isPresent()) {
                values.add(
                        expanded(scalar, ConfigKeys.isSecret(key) ? UnaryOperator.identity() : ValueParsers::unquote));
            } else if (VariableExpander.containsReference(scalar.getValue())) {
                unexpanded.add(key);
            } else {
                values.add(VariableExpander.expand(scalar.getValue(), Map.of(), UnaryOperator.identity()));
            }
        } catch (IllegalArgumentException e) {
            problem(node, key, e.getMessage());
        }
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private void problem(Node node, String key, String message) {
        problems.add(new ConfigProblem(origin(node), key, message));
    }

    private String origin(Node node) {
        return file + ":" + (node.getStartMark().getLine() + 1);
    }

    /** Expands {@code ${NAME}} references to environment variables. {@code $${NAME}} is an escaped literal. */
    static final class VariableExpander {
        private static final Pattern REFERENCE = Pattern.compile("(\\$?)\\$\\{([^}]*)}");
        private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

        private VariableExpander() {}

        static boolean containsReference(String text) {
            return REFERENCE
                    .matcher(text)
                    .results()
                    .anyMatch(reference -> reference.group(1).isEmpty());
        }

        /**
         * Expands all references in the text.
         *
         * @param transform the transformation applied to each variable's value
         * @throws IllegalArgumentException if a variable is not set
         */
        static String expand(String text, Map<String, String> environment, UnaryOperator<String> transform) {
            Matcher matcher = REFERENCE.matcher(text);
            StringBuilder expanded = new StringBuilder();
            while (matcher.find()) {
                String replacement = matcher.group(1).isEmpty()
                        ? transform.apply(valueOf(matcher.group(2), environment))
                        : matcher.group().substring(1);
                matcher.appendReplacement(expanded, Matcher.quoteReplacement(replacement));
            }
            return matcher.appendTail(expanded).toString();
        }

        private static String valueOf(String name, Map<String, String> environment) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("${" + name + "} is not a valid variable name");
            }
            String value = environment.get(name);
            if (value == null || value.isEmpty()) {
                throw new IllegalArgumentException("the environment variable " + name + " is not set");
            }
            return value;
        }
    }
}
