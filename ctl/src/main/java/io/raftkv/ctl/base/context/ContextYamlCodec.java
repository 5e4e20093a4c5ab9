package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigProblem;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses and formats context files as YAML. Unknown keys are rejected, so that a misspelled {@code protected} cannot
 * silently disable protection.
 */
final class ContextYamlCodec {
    private static final String API_VERSION = "raftkvctl/v1";

    private ContextYamlCodec() {}

    static ContextFile parse(Path path, String text) {
        try {
            Object root = reader().load(text);
            if (root == null) {
                return new ContextFile(path, Optional.empty(), List.of(), List.of());
            }
            Fields file = new Fields(root, "the file", "apiVersion", "current_context", "contexts", "repositories");
            String version = file.text("apiVersion").orElse(API_VERSION);
            if (!version.equals(API_VERSION)) {
                throw new IllegalArgumentException(
                        "apiVersion is " + version + ", but this version reads " + API_VERSION);
            }
            List<Context> contexts = new ArrayList<>();
            for (Object item : file.list("contexts")) {
                contexts.add(context(item));
            }
            List<NamedRepository> repositories = new ArrayList<>();
            for (Object item : file.list("repositories")) {
                repositories.add(repository(item));
            }
            requireDistinct("contexts", contexts, Context::name);
            requireDistinct("repositories", repositories, NamedRepository::name);
            return new ContextFile(path, file.text("current_context"), contexts, repositories);
        } catch (DuplicateKeyException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    path + ": " + line(e.getProblemMark()) + e.getProblem(),
                    "merge the duplicate entries under a single key",
                    e);
        } catch (YAMLException | IllegalArgumentException e) {
            throw CtlException.usage(path + ": " + e.getMessage() + ConfigProblem.invisibleCharacterHint(text), e);
        }
    }

    /** Rejects duplicate names, because a command would use only one entry and an edit would remove both. */
    private static <T> void requireDistinct(String list, List<T> items, Function<T, String> name) {
        Set<String> names = new HashSet<>();
        for (T item : items) {
            Check.argument(names.add(name.apply(item)), "two of the %s have the name '%s'", list, name.apply(item));
        }
    }

    /**
     * Returns a parser that keeps scalars as strings, because {@code 010}, {@code 1.10} and {@code no} are valid
     * names.
     */
    static Yaml reader() {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        DumperOptions defaults = new DumperOptions();
        return new Yaml(
                new StringConstructor(options),
                new Representer(defaults),
                defaults,
                options,
                new LiteralScalarResolver());
    }

    private static String line(Mark mark) {
        return "line " + (mark.getLine() + 1) + ": ";
    }

    /** Reads tagged scalars such as {@code !!int 010} as strings, and rejects recursive aliases and custom tags. */
    private static final class StringConstructor extends SafeConstructor {
        StringConstructor(LoaderOptions options) {
            super(options);
        }

        @Override
        protected Object constructObject(Node node) {
            if (node.isTwoStepsConstruction()) {
                throw new YAMLException(line(node.getStartMark()) + "&" + node.getAnchor() + " contains itself");
            }
            if (!Tag.standardTags.contains(node.getTag())) {
                throw new YAMLException(line(node.getStartMark()) + "unknown tag " + node.getTag());
            }
            if (node instanceof ScalarNode scalar) {
                return node.getTag().equals(Tag.NULL) ? null : scalar.getValue();
            }
            node.setTag(node instanceof MappingNode ? Tag.MAP : Tag.SEQ);
            return super.constructObject(node);
        }

        /** Constructs the values first, because SnakeYAML does not check a merged mapping for duplicate keys. */
        @Override
        protected Map<Object, Object> constructMapping(MappingNode node) {
            node.getValue().forEach(entry -> constructObject(entry.getValueNode()));
            return super.constructMapping(node);
        }
    }

    private static final class LiteralScalarResolver extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }

    private static Context context(Object item) {
        Fields fields = new Fields(
                item,
                "a context",
                "name",
                "protected",
                "cluster_id",
                "endpoints",
                "token_file",
                "tls",
                "nodes",
                "prometheus");
        List<NodeEntry> nodes = new ArrayList<>();
        for (Object node : fields.list("nodes")) {
            nodes.add(node(node));
        }
        List<String> endpoints = new ArrayList<>(
                fields.get("endpoints") instanceof String text
                        ? Context.parseEndpoints(text)
                        : fields.list("endpoints").stream().map(String::valueOf).toList());
        if (endpoints.isEmpty()) {
            nodes.forEach(node -> endpoints.add(node.http()));
        }
        return new Context(
                fields.required("name"),
                fields.flag("protected"),
                fields.text("cluster_id"),
                endpoints,
                fields.text("token_file").map(TildeExpander::of),
                fields.has("tls") ? tls(fields.get("tls")) : ClientTlsFiles.NONE,
                nodes,
                Optional.ofNullable(fields.get("prometheus")).map(ContextYamlCodec::prometheus));
    }

    private static PrometheusEndpoint prometheus(Object item) {
        if (item instanceof String url) {
            return new PrometheusEndpoint(url, Optional.empty());
        }
        Fields fields = new Fields(item, "prometheus", "url", "login_file");
        return new PrometheusEndpoint(
                fields.required("url"), fields.text("login_file").map(TildeExpander::of));
    }

    private static NamedRepository repository(Object item) {
        Fields fields = new Fields(item, "a repository", "name", "path", "key_file");
        return new NamedRepository(
                fields.required("name"),
                new RepositoryAddress(TildeExpander.text(fields.required("path"))),
                fields.text("key_file").map(TildeExpander::of));
    }

    private static ClientTlsFiles tls(Object item) {
        Fields fields = new Fields(item, "tls", "ca", "certificate", "key");
        return new ClientTlsFiles(
                fields.text("ca").map(TildeExpander::of),
                fields.text("certificate").map(TildeExpander::of),
                fields.text("key").map(TildeExpander::of));
    }

    private static NodeEntry node(Object item) {
        Fields fields = new Fields(item, "a node", "id", "http", "ssh", "service", "data_dir", "sudo");
        return new NodeEntry(
                fields.required("id"),
                fields.required("http"),
                fields.text("ssh"),
                fields.text("service"),
                fields.text("data_dir").map(Path::of),
                fields.flag("sudo"));
    }

    static String format(ContextFile file) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("apiVersion", API_VERSION);
        file.currentContext().ifPresent(name -> root.put("current_context", name));
        root.put("contexts", file.contexts().stream().map(ContextYamlCodec::map).toList());
        if (!file.repositories().isEmpty()) {
            root.put(
                    "repositories",
                    file.repositories().stream().map(ContextYamlCodec::map).toList());
        }
        return dump(root);
    }

    /** Serializes in block style, with quoting that lets older versions read the same values. */
    static String dump(Object root) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        return new Yaml(options).dump(root);
    }

    static Map<String, Object> map(NamedRepository repository) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", repository.name());
        map.put("path", repository.address().text());
        repository.keyFile().ifPresent(file -> map.put("key_file", file.toString()));
        return map;
    }

    static Map<String, Object> map(Context context) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", context.name());
        if (context.isProtected()) {
            map.put("protected", true);
        }
        context.clusterId().ifPresent(id -> map.put("cluster_id", id));
        map.put("endpoints", context.endpoints());
        context.tokenFile().ifPresent(file -> map.put("token_file", file.toString()));
        if (!context.tls().equals(ClientTlsFiles.NONE)) {
            Map<String, Object> tls = new LinkedHashMap<>();
            context.tls().ca().ifPresent(file -> tls.put("ca", file.toString()));
            context.tls().certificate().ifPresent(file -> tls.put("certificate", file.toString()));
            context.tls().key().ifPresent(file -> tls.put("key", file.toString()));
            map.put("tls", tls);
        }
        context.prometheus().ifPresent(server -> {
            Map<String, Object> prometheus = new LinkedHashMap<>(Map.of("url", server.url()));
            server.loginFile().ifPresent(file -> prometheus.put("login_file", file.toString()));
            map.put("prometheus", prometheus);
        });
        if (!context.nodes().isEmpty()) {
            map.put("nodes", context.nodes().stream().map(ContextYamlCodec::map).toList());
        }
        return map;
    }

    private static Map<String, Object> map(NodeEntry node) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("id", node.id());
        map.put("http", node.http());
        node.ssh().ifPresent(host -> map.put("ssh", host));
        node.service().ifPresent(name -> map.put("service", name));
        node.dataDir().ifPresent(directory -> map.put("data_dir", directory.toString()));
        if (node.sudo()) {
            map.put("sudo", true);
        }
        return map;
    }

    /** A YAML mapping with a fixed set of allowed keys. */
    private static final class Fields {
        private final Map<?, ?> map;
        private final String location;

        Fields(Object value, String location, String... knownKeys) {
            if (!(value instanceof Map<?, ?> mapping)) {
                throw new IllegalArgumentException(location + " must be a mapping of " + String.join(", ", knownKeys));
            }
            this.map = mapping;
            this.location = location;
            for (Object key : mapping.keySet()) {
                if (!List.of(knownKeys).contains(String.valueOf(key))) {
                    throw new IllegalArgumentException("unknown key '" + key + "' in " + location + "; known keys: "
                            + String.join(", ", knownKeys));
                }
            }
        }

        boolean has(String key) {
            return map.get(key) != null;
        }

        Object get(String key) {
            return map.get(key);
        }

        Optional<String> text(String key) {
            return Optional.ofNullable(map.get(key)).map(String::valueOf);
        }

        String required(String key) {
            return text(key).orElseThrow(() -> new IllegalArgumentException(location + " has no " + key));
        }

        boolean flag(String key) {
            try {
                return ValueParsers.bool(text(key).orElse("false"));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(key + " in " + location + ": " + e.getMessage(), e);
            }
        }

        List<?> list(String key) {
            Object value = map.get(key);
            if (value == null) {
                return List.of();
            }
            if (value instanceof List<?> list) {
                return list;
            }
            throw new IllegalArgumentException(key + " in " + location + " must be a list");
        }
    }
}
