package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The context files that apply here, layered: the user's over the machine's, or one named file alone. */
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
     * A named file that does not exist can only be written: reading contexts from it fails, rather than going on with
     * some other cluster.
     *
     * @param explicitFile the file of {@code --config}, if given
     * @param environment read for {@code RAFTKVCTL_CONFIG}, {@code RAFTKVCTL_CONTEXT}, {@code XDG_CONFIG_HOME}, {@code
     *     HOME}
     */
    public static ContextStore open(Optional<Path> explicitFile, Map<String, String> environment) {
        Optional<Path> single =
                explicitFile.or(() -> value(environment, "RAFTKVCTL_CONFIG").map(Path::of));
        if (single.isPresent()) {
            ContextFile file = ContextFile.loadIfExists(single.get());
            return new ContextStore(file, List.of(file), environment, !Files.exists(single.get()));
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
                .orElseGet(() -> HomeDirectory.of(environment).resolve(".config"));
        return configHome.resolve("raftkvctl").resolve("config.yaml");
    }

    /** Where changes are written: the named file, else the user's. */
    public ContextFile writable() {
        return writable;
    }

    /** All contexts, each name once, the user's first. */
    public List<Context> contexts() {
        if (missing) {
            throw new CtlException(
                    ExitCode.USAGE,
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

    /** All named repositories, each name once, the user's first. */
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
     * The file that defines a context, for a process that runs later, as another user.
     *
     * @return empty for the machine's own file, which everybody reads, and for a context that no file has
     */
    public Optional<Path> explicitConfigFile(String context) {
        return layers.stream()
                .filter(layer ->
                        layer.contexts().stream().anyMatch(each -> each.name().equals(context)))
                .findFirst()
                .map(layer -> layer.path().toAbsolutePath().normalize())
                .filter(file -> !file.equals(SYSTEM_FILE));
    }

    // Every command comes through this method and the next. Java 17 would spend two milliseconds on setting up streams.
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
        throw new CtlException(
                ExitCode.NOT_FOUND,
                "there is no context '" + name + "'",
                all.isEmpty()
                        ? "raftkvctl context add " + name + " --endpoints http://HOST:8080"
                        : "known contexts: "
                                + String.join(
                                        ", ", all.stream().map(Context::name).toList()));
    }

    /** The context to use when none is named by a flag: the chosen one, the only one, or an agent on this machine. */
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
