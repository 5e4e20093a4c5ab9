package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Merges flags, environment variables, the file and defaults into a validated configuration. Binds no ports and creates
 * no files.
 */
public final class ConfigLoader {
    private static final String FLAGS = "command line";
    private static final String AUTO = "auto";
    private static final long AUTO_MEMORY_BYTES_MAX = 2L << 30;
    private static final long MEMORY_BYTES_MIN = 128L << 20;
    private static final ValueParser<Long> MEMORY_SIZE = ValueParsers.size(MEMORY_BYTES_MIN, 1L << 40);

    private final HostInfo host;
    private final List<ConfigProblem> problems = new ArrayList<>();
    /** Settings that earlier versions accepted, but probably did not interpret as intended. */
    private final List<ConfigProblem> ambiguities = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();
    private SettingsParser settings;

    private ConfigLoader(HostInfo host) {
        this.host = host;
    }

    /**
     * Loads the configuration for startup.
     *
     * @throws InvalidConfigException listing every problem
     */
    public static LoadedConfig load(ConfigSources sources) throws InvalidConfigException {
        return load(sources, new LocalHostInfo());
    }

    /**
     * Validates the configuration strictly. Startup is more lenient: a node that has already run with an ambiguous
     * setting keeps running after an upgrade, with a warning.
     */
    public static LoadedConfig check(ConfigSources sources) throws InvalidConfigException {
        return new ConfigLoader(new LocalHostInfo()).resolve(sources, true);
    }

    static LoadedConfig load(ConfigSources sources, HostInfo host) throws InvalidConfigException {
        return new ConfigLoader(host).resolve(sources, false);
    }

    /**
     * Loads only {@code limits.memory}, which is needed before the agent's process is started.
     *
     * @throws InvalidConfigException if the settings cannot be parsed
     */
    public static long memoryBytes(ConfigSources sources) throws InvalidConfigException {
        ConfigLoader loader = new ConfigLoader(new LocalHostInfo());
        loader.read(sources);
        long bytes = loader.memoryBytes();
        loader.throwIfInvalid();
        return bytes;
    }

    private LoadedConfig resolve(ConfigSources sources, boolean strict) throws InvalidConfigException {
        Map<String, RawSetting> byKey = read(sources);
        AgentConfig config = config();
        if (problems.isEmpty()) {
            new InitialMembersCheck(settings, config, host).report(warnings);
            checkLoopbackPorts(config);
            AuthConfigReader.checkMemberAuthority(settings, config);
        }
        if (strict || !host.hasRaftState(config.storage().dataDir())) {
            problems.addAll(ambiguities);
        }
        ambiguities.forEach(ambiguity -> warnings.add(
                ambiguity + ". Until you correct it, the value is interpreted as in versions 1.0 and 1.1"));
        throwIfInvalid();
        warnings.addAll(AuthConfigReader.securityWarnings(config));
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
                ambiguities.stream().map(ConfigProblem::toString).toList(),
                sources.file(),
                EffectiveSettingsResolver.of(byKey, EffectiveSettingsResolver.derived(config)));
    }

    /** A member must not run isolated on loopback. */
    private void checkLoopbackPorts(AgentConfig config) {
        LoopbackPorts loopback = config.loopback();
        if (config.isUnreachableForPeers() && !config.raft().joinAddr().isEmpty()) {
            settings.addProblem(
                    loopback.contains(HTTP_ADDR) ? HTTP_ADDR : RAFT_ADDR,
                    "the other members could not connect: " + loopback.explain());
        } else if (!loopback.byKey().isEmpty()) {
            warnings.add(loopback.explain());
        }
    }

    private Map<String, RawSetting> read(ConfigSources sources) {
        Map<String, RawSetting> byKey = new HashMap<>();
        sources.file().ifPresent(file -> byKey.putAll(YamlSettingsReader.read(file, sources.environment(), problems)));
        byKey.putAll(EnvironmentSettingsReader.read(sources.environment(), problems, ambiguities));
        byKey.putAll(flags(sources));
        settings = new SettingsParser(byKey, problems);
        checkTildePaths(byKey);
        checkAmbiguousSizes(byKey);
        return byKey;
    }

    /**
     * Flags paths that start with a tilde. Tildes are not expanded, because a service has no meaningful home directory.
     */
    private void checkTildePaths(Map<String, RawSetting> byKey) {
        ConfigKeys.PATHS.forEach(key -> Optional.ofNullable(byKey.get(key.name()))
                .filter(setting ->
                        setting.values().stream().anyMatch(path -> path.equals("~") || path.startsWith("~/")))
                .ifPresent(setting -> ambiguities.add(new ConfigProblem(
                        setting.origin(), key.name(), "~ is not the home directory here: write the full path"))));
    }

    private void checkAmbiguousSizes(Map<String, RawSetting> byKey) {
        for (ConfigKey<?> key : ConfigKeys.all()) {
            RawSetting setting = byKey.get(key.name());
            if (setting != null && (ConfigKeys.isSize(key) || key == MEMORY)) {
                setting.values().stream()
                        .flatMap(size -> ValueParsers.ambiguityWarning(size).stream())
                        .forEach(message -> ambiguities.add(new ConfigProblem(setting.origin(), key.name(), message)));
            }
        }
    }

    private void throwIfInvalid() throws InvalidConfigException {
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems.stream().distinct().toList());
        }
    }

    private Map<String, RawSetting> flags(ConfigSources sources) {
        List<String> names = ConfigKeys.all().stream().map(ConfigKey::name).toList();
        Map<String, RawSetting> set = new HashMap<>();
        new TreeMap<>(sources.flags()).forEach((key, value) -> {
            if (names.contains(key)) {
                set.put(key, RawSetting.of(value, SettingSource.FLAG, FLAGS));
            } else {
                problems.add(new ConfigProblem(FLAGS, key, "unknown key; " + NameSuggester.forSetting(key, names)));
            }
        });
        return set;
    }

    private AgentConfig config() {
        LoopbackPorts loopback = LoopbackPorts.of(settings::text);
        AddressResolver addressResolver = new AddressResolver(settings, host, loopback, warnings);
        TlsConfig tls = TlsConfigReader.HTTP.read(settings);
        String scheme = tls.scheme();
        ListenAddress httpAddr = addressResolver.listenAddress(HTTP_ADDR);
        String advertiseHttp = addressResolver.advertisedHttp(httpAddr, scheme);
        StorageConfig storage = storage();
        return new AgentConfig(
                new ServerConfig(httpAddr, advertiseHttp, names(), settings.value(IDLE_TIMEOUT)),
                storage,
                WalConfig.of(settings),
                CacheConfig.of(settings),
                raft(addressResolver, httpAddr, advertiseHttp, scheme),
                new AuthConfigReader(settings, warnings).read(),
                tls,
                limits(),
                WatchConfig.of(settings),
                LoggingConfig.of(settings),
                AuditConfig.of(settings, storage.dataDir()),
                EtcdConfig.read(settings, addressResolver, advertiseHttp, tls),
                loopback);
    }

    private List<String> names() {
        if (LoopbackPorts.defaultsToLocalNames(settings::text)) {
            return List.of(AUTO);
        }
        List<String> names = settings.elements(ConfigKeys.NAMES).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        names.stream()
                .filter(name -> !name.matches("[a-z0-9._-]+|\\[[0-9a-f:]+]"))
                .forEach(name -> settings.addProblem(
                        ConfigKeys.NAMES, "'" + name + "' is not a host name: omit the scheme, port and wildcards"));
        return names;
    }

    private StorageConfig storage() {
        Path dataDir = settings.value(DATA_DIR).toAbsolutePath().normalize();
        if (dataDir.getParent() == null) {
            settings.addProblem(DATA_DIR, "the root directory cannot be a data directory");
        } else {
            checkWritable(dataDir);
            settings.optional(DATA_DIR)
                    .ifPresent(set -> requireNoDataAtLegacyPath(settings.written(DATA_DIR), dataDir));
        }
        return StorageConfig.of(settings, dataDir);
    }

    /**
     * Checks for data at the path that version 1.0.0 used, which included any quotes and line breaks around the
     * variable's value. Without this check, the node would start empty at the corrected path.
     */
    private void requireNoDataAtLegacyPath(String written, Path dataDir) {
        Path legacyPath = Path.of(written).toAbsolutePath().normalize();
        if (!legacyPath.equals(dataDir) && Files.isDirectory(legacyPath)) {
            String shown = legacyPath.toString().replace("\r", "\\r").replace("\n", "\\n");
            settings.addProblem(
                    DATA_DIR,
                    "version 1.0.0 kept the data of this node in " + shown
                            + ", because it treated quotes and whitespace around an environment variable's value"
                            + " as part of the path: move that directory to " + dataDir);
        }
    }

    /** Checks that the agent could create and write to the directory, without creating anything. */
    private void checkWritable(Path dataDir) {
        Path existing = dataDir;
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            settings.addProblem(DATA_DIR, existing + " is a file, not a directory: choose another data directory");
        } else if (!Files.isWritable(existing)) {
            // The service may run as a different user from the one who validates its configuration.
            warnings.add(
                    DATA_DIR.name() + ": the user " + System.getProperty("user.name") + " cannot write to " + existing
                            + "; the agent will fail to start unless its user can, so check the owner and the mount options");
        }
    }

    private RaftConfig raft(
            AddressResolver addressResolver, ListenAddress httpAddr, String advertiseHttp, String scheme) {
        String nodeId = settings.optional(NODE_ID).orElseGet(this::hostAsNodeId);
        ListenAddress listen = addressResolver.listenAddress(RAFT_ADDR);
        String advertised = addressResolver.advertisedRaft();
        InitialMembers initialMembers = addressResolver.initialMembers(advertiseHttp, nodeId, scheme);
        RaftConfig raft = new RaftConfig(
                settings.value(RAFT_ENABLED),
                nodeId,
                listen,
                advertised,
                addressResolver.joinUrls(initialMembers, advertiseHttp, nodeId, scheme),
                initialMembers,
                settings.value(BOOTSTRAP),
                settings.value(SNAPSHOT_BANDWIDTH),
                settings.value(ELECTION_TIMEOUT),
                TlsConfigReader.RAFT.read(settings),
                TlsConfigReader.peerName(settings, advertised));
        if (initialMembers.isSet() && !raft.enabled()) {
            settings.addProblem(ConfigKeys.INITIAL_MEMBERS, "requires raft.enabled: true");
        }
        if (listen.port() == 0) {
            settings.addProblem(RAFT_ADDR, "needs a fixed port, because members store it");
        }
        boolean wildcard = listen.host().isEmpty() || httpAddr.host().isEmpty();
        if (raft.enabled()
                && listen.port() > 0
                && listen.port() == httpAddr.port()
                && (wildcard || listen.host().equalsIgnoreCase(httpAddr.host()))) {
            settings.addProblem(RAFT_ADDR, "conflicts with server.http_addr: use different ports");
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
            return ValueParsers.nodeId(host.name());
        } catch (IllegalArgumentException e) {
            settings.addProblem(NODE_ID, "not set, and the host name cannot be used instead: " + e.getMessage());
            return "unnamed";
        }
    }

    private LimitsConfig limits() {
        return new LimitsConfig(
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
                settings.addProblem(MEMORY, e.getMessage() + ", or auto");
            }
        }
        return Math.max(MEMORY_BYTES_MIN, Math.min(host.memoryBytes() / 2, AUTO_MEMORY_BYTES_MAX));
    }
}
