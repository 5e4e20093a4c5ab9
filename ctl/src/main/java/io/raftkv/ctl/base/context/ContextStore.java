package io.raftkv.ctl.base.context;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.UserPath;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves contexts from the user's file layered over the system-wide file, or from a single explicitly specified file.
 */
public final class ContextStore {
    private static final Path SYSTEM_FILE = Path.of("/etc/raftkvctl/config.yaml");

    private final ContextFile writable;
    private final List<ContextFile> layers;
    private final Map<String, String> environment;
    private final boolean missing;

    private ContextStore(
            ContextFile writable, List<ContextFile> layers, Map<String, String> environment, boolean missing) {
        this.writable = writable;
        this.layers = layers;
        this.environment = environment;
        this.missing = missing;
    }

    /**
     * Opens the store. If a specified file does not exist, it can be written, but reading contexts fails so that a
     * command never falls back to a different cluster.
     *
     * @param explicitFile the value of {@code --config}, if given
     * @param environment supplies {@code RAFTKVCTL_CONFIG}, {@code RAFTKVCTL_CONTEXT}, {@code XDG_CONFIG_HOME} and
     *     {@code HOME}
     */
    public static ContextStore open(Optional<Path> explicitFile, Map<String, String> environment) {
        Optional<Path> single =
                explicitFile.or(() -> value(environment, "RAFTKVCTL_CONFIG").map(Path::of));
        if (single.isPresent()) {
            ContextFile file = ContextFile.loadIfExists(single.get());
            return new ContextStore(file, List.of(file), environment, !Files.exists(UserPath.forReading(single.get())));
        }
        ContextFile user = ContextFile.loadIfExists(userFile(environment));
        List<ContextFile> layers = new ArrayList<>(List.of(user));
        if (Files.isReadable(SYSTEM_FILE)) {
            layers.add(ContextFile.load(SYSTEM_FILE));
        }
        return new ContextStore(user, layers, environment, false);
    }

    static Path userFile(Map<String, String> environment) {
        Path configHome = value(environment, "XDG_CONFIG_HOME")
                .map(Path::of)
                .orElseGet(() -> HomeDirectoryLocator.of(environment).resolve(".config"));
        return configHome.resolve("raftkvctl").resolve("config.yaml");
    }

    /** Returns the file that receives changes: the specified file, or else the user's file. */
    public ContextFile writable() {
        return writable;
    }

    /** Returns all contexts, deduplicated by name, with the user's first. */
    public List<Context> contexts() {
        if (missing) {
            throw CtlException.usage(
                    "there is no file " + writable.path(),
                    "check --config and RAFTKVCTL_CONFIG, or create it: raftkvctl context add NAME --endpoints URL");
        }
        Map<String, Context> byName = new LinkedHashMap<>();
        for (ContextFile layer : layers) {
            for (Context context : layer.contexts()) {
                byName.putIfAbsent(context.name(), context);
            }
        }
        return new ArrayList<>(byName.values());
    }

    /** Returns all named repositories, deduplicated by name, with the user's first. */
    public List<NamedRepository> repositories() {
        List<NamedRepository> all = new ArrayList<>();
        for (ContextFile layer : layers) {
            for (NamedRepository repository : layer.repositories()) {
                if (all.stream().noneMatch(known -> known.name().equals(repository.name()))) {
                    all.add(repository);
                }
            }
        }
        return all;
    }

    /**
     * Returns the file that defines a context, to pass to a process that runs later as another user.
     *
     * @return empty for the system-wide file, which all users read, or if no file defines the context
     */
    public Optional<Path> explicitConfigFile(String context) {
        return layers.stream()
                .filter(layer ->
                        layer.contexts().stream().anyMatch(each -> each.name().equals(context)))
                .findFirst()
                .map(layer -> layer.path().toAbsolutePath().normalize())
                .filter(file -> !file.equals(SYSTEM_FILE));
    }

    // Every command calls this method and the next. They avoid streams, which take two milliseconds to initialize on
    // Java 17.
    public Optional<String> currentName() {
        Optional<String> name = value(environment, "RAFTKVCTL_CONTEXT");
        for (int i = 0; name.isEmpty() && i < layers.size(); i++) {
            name = layers.get(i).currentContext();
        }
        return name;
    }

    public Context require(String name) {
        List<Context> all = contexts();
        for (Context context : all) {
            if (context.name().equals(name)) {
                return context;
            }
        }
        throw CtlException.notFound(
                "there is no context '" + name + "'",
                all.isEmpty()
                        ? command("raftkvctl context add %s --endpoints http://HOST:8080", name)
                        : "known contexts: "
                                + String.join(
                                        ", ", all.stream().map(Context::name).toList()));
    }

    /**
     * Returns the context to use if no flag specifies one: the selected context, the only context, or the local agent.
     */
    public Context current() {
        List<Context> all = contexts();
        Optional<String> name = currentName();
        if (name.isPresent()) {
            return require(name.get());
        }
        if (all.size() > 1) {
            throw new NoContextSelectedException();
        }
        return all.isEmpty() ? Context.LOCAL : all.get(0);
    }

    private static Optional<String> value(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }
}
