package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import io.raftkv.api.NodeApi.ConfigResponse;
import io.raftkv.config.AgentConfig.Audit;
import io.raftkv.config.AgentConfig.Cache;
import io.raftkv.config.AgentConfig.Limits;
import io.raftkv.config.AgentConfig.ListenAddress;
import io.raftkv.config.AgentConfig.Log;
import io.raftkv.config.AgentConfig.Raft;
import io.raftkv.config.AgentConfig.Server;
import io.raftkv.config.AgentConfig.Storage;
import io.raftkv.config.AgentConfig.Tls;
import io.raftkv.config.AgentConfig.Wal;
import io.raftkv.config.ConfigKeys.ConfigKey;
import io.raftkv.config.ConfigKeys.ValueParser;
import io.raftkv.config.EffectiveSettings.EffectiveSetting;
import io.raftkv.config.InvalidConfigException.ConfigProblem;
import io.raftkv.config.Settings.Setting;
import io.raftkv.config.Settings.SettingSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Turns flags, environment, file and defaults into one checked configuration. Binds nothing, creates nothing. */
public final class ConfigLoader {
    private static final String FLAGS = "command line";
    private static final String AUTO = "auto";
    private static final long AUTO_MEMORY_BYTES_MAX = 2L << 30;
    private static final long MEMORY_BYTES_MIN = 128L << 20;
    private static final ValueParser<Long> MEMORY_SIZE = Values.size(MEMORY_BYTES_MIN, 1L << 40);

    private final Host host;
    private final List<ConfigProblem> problems = new ArrayList<>();
    /** What earlier versions took in another way than it was meant. */
    private final List<ConfigProblem> doubts = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();
    private Settings settings;

    private ConfigLoader(Host host) {
        this.host = host;
    }

    /** @throws InvalidConfigException naming everything that is wrong */
    public static LoadedConfig load(ConfigSources sources) throws InvalidConfigException {
        return load(sources, new Host.Local());
    }

    /**
     * For who wants to know what is wrong. A start is more lenient: a node that has served with something doubtful goes on
     * serving after an update, with a warning.
     */
    public static LoadedConfig check(ConfigSources sources) throws InvalidConfigException {
        return new ConfigLoader(new Host.Local()).loaded(sources, true);
    }

    static LoadedConfig load(ConfigSources sources, Host host) throws InvalidConfigException {
        return new ConfigLoader(host).loaded(sources, false);
    }

    /**
     * Only {@code limits.memory}, for those who must know it before there is a process that could use the rest.
     *
     * @throws InvalidConfigException if what was set cannot be read
     */
    public static long memoryBytes(ConfigSources sources) throws InvalidConfigException {
        ConfigLoader loader = new ConfigLoader(new Host.Local());
        loader.read(sources);
        long bytes = loader.memoryBytes();
        loader.refuseProblems();
        return bytes;
    }

    private LoadedConfig loaded(ConfigSources sources, boolean strict) throws InvalidConfigException {
        Map<String, Setting> byKey = read(sources);
        AgentConfig config = config();
        if (strict || !host.hasServed(config.storage().dataDir())) {
            problems.addAll(doubts);
        }
        doubts.forEach(doubt ->
                warnings.add(doubt + ". Until you correct it, the value is interpreted as in versions 1.0 and 1.1"));
        refuseProblems();
        warnings.addAll(AuthSettings.gaps(config));
        if (config.limits().rateLimitPerSecond() > 0
                && config.raft().enabled()
                && config.auth().clusterToken().isEmpty()) {
            warnings.add(
                    "limits.rate_limit is set but auth.cluster_token is not: the leader cannot tell forwarded requests from "
                            + "direct ones, and counts all clients of a follower as one client");
        }
        return new LoadedConfig(
                config,
                warnings,
                doubts.stream().map(ConfigProblem::toString).toList(),
                sources.file(),
                EffectiveSettings.of(byKey, EffectiveSettings.derived(config)));
    }

    private Map<String, Setting> read(ConfigSources sources) {
        Map<String, Setting> byKey = new HashMap<>();
        sources.file().ifPresent(file -> byKey.putAll(YamlSettings.read(file, sources.environment(), problems)));
        byKey.putAll(EnvironmentSettings.read(sources.environment(), problems, doubts));
        byKey.putAll(flags(sources));
        settings = new Settings(byKey, problems);
        doubtTildes(byKey);
        doubtSizes(byKey);
        return byKey;
    }

    /** A service has no home directory that anybody means, so nothing is put in the place of a tilde. */
    private void doubtTildes(Map<String, Setting> byKey) {
        ConfigKeys.PATHS.forEach(key -> Optional.ofNullable(byKey.get(key.name()))
                .filter(setting ->
                        setting.values().stream().anyMatch(path -> path.equals("~") || path.startsWith("~/")))
                .ifPresent(setting -> doubts.add(new ConfigProblem(
                        setting.origin(), key.name(), "~ is not the home directory here: write the full path"))));
    }

    private void doubtSizes(Map<String, Setting> byKey) {
        for (ConfigKey<?> key : ConfigKeys.all()) {
            Setting setting = byKey.get(key.name());
            if (setting != null && (key.isSize() || key == MEMORY)) {
                setting.values().stream()
                        .flatMap(size -> Values.twoMeanings(size).stream())
                        .forEach(words -> doubts.add(new ConfigProblem(setting.origin(), key.name(), words)));
            }
        }
    }

    private void refuseProblems() throws InvalidConfigException {
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems.stream().distinct().toList());
        }
    }

    private Map<String, Setting> flags(ConfigSources sources) {
        List<String> names = ConfigKeys.all().stream().map(ConfigKey::name).toList();
        Map<String, Setting> set = new HashMap<>();
        new TreeMap<>(sources.flags()).forEach((key, value) -> {
            if (names.contains(key)) {
                set.put(key, Setting.of(value, SettingSource.FLAG, FLAGS));
            } else {
                problems.add(new ConfigProblem(FLAGS, key, "unknown key; nearest: " + NearestName.to(key, names)));
            }
        });
        return set;
    }

    private AgentConfig config() {
        Addresses addresses = new Addresses(settings, host, warnings);
        Tls tls = TlsSettings.HTTP.read(settings);
        String scheme = tls.scheme();
        ListenAddress httpAddr = addresses.listen(HTTP_ADDR);
        String advertiseHttp = addresses.advertisedHttp(httpAddr, scheme);
        Storage storage = storage();
        return new AgentConfig(
                new Server(httpAddr, advertiseHttp, names(), settings.value(IDLE_TIMEOUT)),
                storage,
                Wal.of(settings),
                Cache.of(settings),
                raft(addresses, httpAddr, advertiseHttp, scheme),
                new AuthSettings(settings, warnings).read(),
                tls,
                limits(),
                AgentConfig.Watch.of(settings),
                Log.of(settings),
                Audit.of(settings, storage.dataDir()));
    }

    private List<String> names() {
        List<String> names = settings.elements(ConfigKeys.NAMES).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        names.stream()
                .filter(name -> !name.matches("[a-z0-9._-]+|\\[[0-9a-f:]+]"))
                .forEach(name -> settings.problem(
                        ConfigKeys.NAMES, "'" + name + "' is not a host name: omit the scheme, port and wildcards"));
        return names;
    }

    private Storage storage() {
        Path dataDir = settings.value(DATA_DIR).toAbsolutePath().normalize();
        if (dataDir.getParent() == null) {
            settings.problem(DATA_DIR, "the root directory cannot be a data directory");
        } else {
            checkWritable(dataDir);
            settings.optional(DATA_DIR).ifPresent(set -> requireNoDataUnder(settings.written(DATA_DIR), dataDir));
        }
        return Storage.of(settings, dataDir);
    }

    /**
     * Version 1.0.0 took quotes and line breaks around a variable for a part of the path. A node that now looked at the
     * right path would find nothing there, and start without its data.
     */
    private void requireNoDataUnder(String written, Path dataDir) {
        Path former = Path.of(written).toAbsolutePath().normalize();
        if (!former.equals(dataDir) && Files.isDirectory(former)) {
            String shown = former.toString().replace("\r", "\\r").replace("\n", "\\n");
            settings.problem(
                    DATA_DIR,
                    "version 1.0.0 kept the data of this node in " + shown
                            + ", because it treated quotes and whitespace around an environment variable's value"
                            + " as part of the path: move that directory to " + dataDir);
        }
    }

    /** Whether a start could make the directory and write there; nothing is created. */
    private void checkWritable(Path dataDir) {
        Path existing = dataDir;
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            settings.problem(DATA_DIR, existing + " is a file, not a directory: choose another data directory");
        } else if (!Files.isWritable(existing)) {
            // The service may run as another user than the one who validates its configuration.
            warnings.add(DATA_DIR.name() + ": the user " + System.getProperty("user.name") + " cannot write to "
                    + existing + ", so the agent must run as another user, or it will fail to start");
        }
    }

    private Raft raft(Addresses addresses, ListenAddress httpAddr, String advertiseHttp, String scheme) {
        String nodeId = settings.optional(NODE_ID).orElseGet(this::hostAsNodeId);
        ListenAddress listen = addresses.listen(RAFT_ADDR);
        String advertised = addresses.advertisedRaft();
        Raft raft = new Raft(
                settings.value(RAFT_ENABLED),
                nodeId,
                listen,
                advertised,
                addresses.join(advertiseHttp, nodeId, scheme),
                settings.value(BOOTSTRAP),
                settings.value(SNAPSHOT_BANDWIDTH),
                settings.value(ELECTION_TIMEOUT),
                TlsSettings.RAFT.read(settings),
                TlsSettings.peerName(settings, advertised));
        if (listen.port() == 0) {
            settings.problem(RAFT_ADDR, "needs a fixed port, because members store it");
        }
        boolean anywhere = listen.host().isEmpty() || httpAddr.host().isEmpty();
        if (raft.enabled()
                && listen.port() > 0
                && listen.port() == httpAddr.port()
                && (anywhere || listen.host().equalsIgnoreCase(httpAddr.host()))) {
            settings.problem(RAFT_ADDR, "conflicts with server.http_addr: use different ports");
        }
        if (!raft.enabled() && (settings.isSet(JOIN_ADDR) && !raft.joinAddr().isEmpty() || raft.bootstrap())) {
            warnings.add("raft.enabled is false: this node runs standalone, and raft.bootstrap and raft.join_addr"
                    + " have no effect");
        }
        return raft;
    }

    private String hostAsNodeId() {
        if (settings.isSet(NODE_ID)) {
            return "unreadable";
        }
        try {
            return Values.nodeId(host.name());
        } catch (IllegalArgumentException e) {
            settings.problem(NODE_ID, "not set, and the host name cannot be used instead: " + e.getMessage());
            return "unnamed";
        }
    }

    private Limits limits() {
        return new Limits(
                settings.value(MAX_REQUEST_SIZE),
                Math.toIntExact(settings.value(MAX_KEY_SIZE)),
                settings.value(MAX_CONNECTIONS),
                settings.value(REQUEST_TIMEOUT),
                settings.value(RATE_LIMIT),
                memoryBytes());
    }

    private long memoryBytes() {
        String text = settings.value(MEMORY);
        if (!text.equals(AUTO)) {
            try {
                return MEMORY_SIZE.parse(text);
            } catch (IllegalArgumentException e) {
                settings.problem(MEMORY, e.getMessage() + ", or auto");
            }
        }
        return Math.max(MEMORY_BYTES_MIN, Math.min(host.memoryBytes() / 2, AUTO_MEMORY_BYTES_MAX));
    }

    /**
     * Where settings come from, in order of precedence.
     *
     * @param flags from the command line, by key ({@code raft.node_id})
     * @param environment all variables of the process; those that are not ours are ignored
     * @param file in YAML; without one, everything can still be set by the environment
     */
    public record ConfigSources(Map<String, String> flags, Map<String, String> environment, Optional<Path> file) {
        public ConfigSources {
            flags = Map.copyOf(flags);
            environment = Map.copyOf(environment);
        }
    }

    /**
     * A configuration that can be used.
     *
     * @param warnings that do not keep an agent from starting
     * @param doubts those of the warnings that would keep a new node from starting
     * @param file it was read from, if any
     * @param settings every key, with its value and where that comes from
     */
    public record LoadedConfig(
            AgentConfig config,
            List<String> warnings,
            List<String> doubts,
            Optional<Path> file,
            List<EffectiveSetting> settings) {
        public LoadedConfig {
            warnings = List.copyOf(warnings);
            doubts = List.copyOf(doubts);
            settings = List.copyOf(settings);
        }

        /** As others may see it: of a secret, only its mark. */
        public ConfigResponse response() {
            return new ConfigResponse(
                    config.raft().nodeId(),
                    file.map(path -> path.toAbsolutePath().normalize().toString())
                            .orElse(null),
                    settings.stream()
                            .map(setting -> new ConfigResponse.Setting(
                                    setting.key(),
                                    setting.value().orElse(null),
                                    setting.source().name().toLowerCase(Locale.ROOT),
                                    setting.origin(),
                                    setting.perNode()))
                            .toList(),
                    doubts);
        }
    }
}
