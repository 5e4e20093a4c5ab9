package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.TokenSource;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options shared by all commands, with their defaults from the environment and the context. */
public final class GlobalOptions implements Cloneable {
    public static final List<String> NAMES_WITH_VALUE = List.of(
            "--context",
            "--config",
            "--endpoints",
            "-o",
            "--output",
            "--timeout",
            "--token-file",
            "--ca",
            "--cert",
            "--key");
    static final String ENDPOINTS_OPTION = "--endpoints";

    private static final String ENDPOINTS_VARIABLE = "RAFTKVCTL_ENDPOINTS";
    private static final String CA_VARIABLE = "RAFTKVCTL_CA";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--context",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            completionCandidates = ContextNameCompletions.class,
            description = "Name of the context (cluster) to use.")
    private String contextName;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Context file to use instead of the per-user and system-wide files.")
    private Path configFile;

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            scope = ScopeType.INHERIT,
            description = "Agent URLs to try, in order. Overrides the context's endpoints.")
    private List<String> endpoints;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            description = "Output format: 'table', 'wide', 'json', 'yaml', 'name' or 'markdown'.")
    private OutputFormat format;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            scope = ScopeType.INHERIT,
            description = "Timeout, such as 500ms, 30s or 5m.")
    private String timeout;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "File containing the bearer token. The token cannot be passed on the command line.")
    private Path tokenFile;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "PEM file with the CA certificates to trust.")
    private Path caFile;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "PEM file with the client certificate.")
    private Path certificateFile;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "PEM file with the client's private key.")
    private Path keyFile;

    @Option(
            names = "--no-input",
            scope = ScopeType.INHERIT,
            description = "Never prompt. Exit with code 13 if input is required.")
    private boolean noInput;

    @Option(
            names = {"-q", "--quiet"},
            scope = ScopeType.INHERIT,
            description = "Print only results and errors.")
    private boolean quiet;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Print detailed progress messages.")
    private boolean verbose;

    @Option(names = "--no-color", scope = ScopeType.INHERIT, description = "Disable colored output (or set NO_COLOR).")
    private boolean noColor;

    /** Returns the context named on the command line, if any. */
    public Optional<String> contextName() {
        return Optional.ofNullable(contextName);
    }

    /** Returns the given options that select the cluster and the credentials, for use in a suggested command. */
    public List<String> connectionArguments() {
        return arguments(true);
    }

    /** Returns the given options that select the cluster, for a command that another user will run. */
    public List<String> clusterArguments() {
        return arguments(false);
    }

    private List<String> arguments(boolean withCredentials) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("--context", contextName);
        options.put("--config", configFile);
        options.put("--endpoints", endpoints == null ? null : String.join(",", explicitEndpoints()));
        if (withCredentials) {
            options.put("--token-file", tokenFile);
            options.put("--ca", caFile);
            options.put("--cert", certificateFile);
            options.put("--key", keyFile);
        }
        return options.entrySet().stream()
                .filter(option -> option.getValue() != null)
                .flatMap(option -> Stream.of(option.getKey(), option.getValue().toString()))
                .toList();
    }

    /** Returns a copy with this value of {@code --context}. */
    GlobalOptions withContext(String name) {
        try {
            GlobalOptions copy = (GlobalOptions) clone();
            copy.contextName = name;
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    public boolean noInput() {
        return noInput;
    }

    boolean quiet() {
        return quiet;
    }

    boolean verbose() {
        return verbose;
    }

    boolean useColor(Map<String, String> environment) {
        return !noColor && environment.getOrDefault("NO_COLOR", "").isEmpty();
    }

    OutputFormat format(Map<String, String> environment) {
        if (format != null) {
            return format;
        }
        String name = environment.getOrDefault("RAFTKVCTL_OUTPUT", "");
        return name.isEmpty() ? OutputFormat.TABLE : parseFormat(name);
    }

    private static OutputFormat parseFormat(String name) {
        return Arrays.stream(OutputFormat.values())
                .filter(each -> each.toString().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> CtlException.usage(
                        "RAFTKVCTL_OUTPUT has an unknown format: '" + name + "'",
                        "use table, wide, json, yaml, name or markdown"));
    }

    /** Returns the timeout from the flag or the environment, or empty so that the command can apply its own default. */
    Optional<Duration> explicitTimeout(Map<String, String> environment) {
        String text = timeout != null ? timeout : environment.getOrDefault("RAFTKVCTL_TIMEOUT", "");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Duration time = OptionValueParser.duration("--timeout", text);
        if (time.isZero()) {
            throw CtlException.usage("--timeout must be greater than zero");
        }
        return Optional.of(time);
    }

    Duration timeout(Map<String, String> environment) {
        return explicitTimeout(environment).orElse(DEFAULT_TIMEOUT);
    }

    /** Returns only the endpoints from the flag, for the command that saves them in a context. */
    public List<String> explicitEndpoints() {
        return endpoints == null ? List.of() : urls("--endpoints", String.join(",", endpoints));
    }

    public Optional<Path> explicitTokenFile() {
        Optional<Path> file = Optional.ofNullable(tokenFile);
        file.ifPresent(BearerTokenParser::rejectAsPath);
        return file;
    }

    public ClientTlsFiles explicitTls() {
        return new ClientTlsFiles(
                Optional.ofNullable(caFile), Optional.ofNullable(certificateFile), Optional.ofNullable(keyFile));
    }

    /** Returns the variables that make a child raftkvctl use the same cluster, even if the current context changes. */
    public Map<String, String> variablesForChildren(Context chosen, Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>();
        if (contextStore(environment).contexts().stream()
                .anyMatch(stored -> stored.name().equals(chosen.name()))) {
            variables.put("RAFTKVCTL_CONTEXT", chosen.name());
        }
        if (endpoints != null || contextName != null) {
            variables.put(ENDPOINTS_VARIABLE, String.join(",", explicitEndpoints()));
        }
        if (configFile != null) {
            variables.put("RAFTKVCTL_CONFIG", configFile.toAbsolutePath().toString());
        }
        if (tokenFile != null) {
            variables.put("RAFTKVCTL_TOKEN_FILE", tokenFile.toAbsolutePath().toString());
        }
        if (caFile != null) {
            variables.put(CA_VARIABLE, caFile.toAbsolutePath().toString());
        }
        return variables;
    }

    public ContextStore contextStore(Map<String, String> environment) {
        return ContextStore.open(Optional.ofNullable(configFile), environment);
    }

    /**
     * Resolves the effective context. Flags override the environment, which overrides files. A context named by a flag
     * keeps its endpoints unless another flag overrides them. Endpoints without a context name form an ad hoc context
     * with no stored token or inventory. See also {@link ClusterProtection}.
     */
    Context context(Map<String, String> environment) {
        Context chosen = chosenContext(environment);
        Optional<Path> ca = Optional.of(environment.getOrDefault(CA_VARIABLE, ""))
                .filter(file -> !file.isBlank())
                .map(TildeExpander::of);
        ClientTlsFiles fromEnvironment = new ClientTlsFiles(ca, Optional.empty(), Optional.empty());
        return chosen.withTls(explicitTls().or(fromEnvironment).or(chosen.tls()));
    }

    /** Resolves a command's context again, even if the user has selected another context since. */
    Context reread(String name, Map<String, String> environment) {
        GlobalOptions selected = name.equals(Context.AD_HOC_NAME) ? this : requireContext(name, environment);
        Context context = selected.context(environment);
        return context.name().equals(name) ? context : contextStore(environment).require(name);
    }

    /**
     * Returns options that select the named context if none was specified, for operations that belong to one context.
     *
     * @throws CtlException if a different context was specified
     */
    public GlobalOptions requireContext(String name, Map<String, String> environment) {
        String given = contextName != null ? contextName : environment.getOrDefault("RAFTKVCTL_CONTEXT", "");
        boolean known = contextStore(environment).contexts().stream()
                .anyMatch(context -> context.name().equals(name));
        if (!given.isBlank() && known && !given.equals(name)) {
            throw new CtlException(
                    ExitCode.REFUSED, "this operation belongs to context '" + name + "', not to '" + given + "'", null);
        }
        return given.isBlank() && known ? withContext(name) : this;
    }

    private Context chosenContext(Map<String, String> environment) {
        ContextStore store = contextStore(environment);
        if (contextName != null) {
            Context named = store.require(contextName);
            return endpoints == null ? named : named.withEndpoints(explicitEndpoints());
        }
        Optional<List<String>> urls = urls(environment);
        String nameInEnvironment = environment.getOrDefault("RAFTKVCTL_CONTEXT", "");
        if (!nameInEnvironment.isBlank()) {
            Context named = store.require(nameInEnvironment);
            return urls.map(named::withEndpoints).orElse(named);
        }
        return urls.map(list -> Context.of(Context.AD_HOC_NAME, list)).orElseGet(store::current);
    }

    /** Returns the name of the option or variable that supplies the endpoints, or empty if a context does. */
    Optional<String> endpointsOverride(Map<String, String> environment) {
        if (endpoints != null) {
            return Optional.of(ENDPOINTS_OPTION);
        }
        boolean fromVariable = contextName == null
                && !environment.getOrDefault(ENDPOINTS_VARIABLE, "").isBlank();
        return fromVariable ? Optional.of(ENDPOINTS_VARIABLE) : Optional.empty();
    }

    private Optional<List<String>> urls(Map<String, String> environment) {
        if (endpoints != null) {
            return Optional.of(explicitEndpoints());
        }
        String text = environment.getOrDefault(ENDPOINTS_VARIABLE, "");
        return text.isBlank() ? Optional.empty() : Optional.of(urls(ENDPOINTS_VARIABLE, text));
    }

    private static List<String> urls(String origin, String text) {
        List<String> urls = Context.parseEndpoints(text);
        if (urls.isEmpty()) {
            throw CtlException.usage(origin + " contains no endpoint", "http://HOST:8080");
        }
        return urls;
    }

    /** Returns the bearer token from the flag, the environment or the context, in that order. */
    public Optional<String> token(Context context, Map<String, String> environment) {
        Optional<Path> file = tokenFile(environment);
        if (file.isPresent()) {
            return file.map(GlobalOptions::readToken);
        }
        String token = environment.getOrDefault("RAFTKVCTL_TOKEN", "");
        if (!token.isBlank()) {
            return Optional.of(BearerTokenParser.parse(token, "RAFTKVCTL_TOKEN"));
        }
        return context.tokenFile().map(GlobalOptions::readToken);
    }

    /** Returns the same token, with a way to read its file again.  */
    TokenSource tokenSource(Context context, Map<String, String> environment) {
        return new TokenSource(token(context, environment), () -> token(context, environment));
    }

    /** Returns the token file from the flag or the environment, which overrides the context's file. */
    public Optional<Path> tokenFile(Map<String, String> environment) {
        String file = environment.getOrDefault("RAFTKVCTL_TOKEN_FILE", "");
        return explicitTokenFile().or(() -> file.isBlank() ? Optional.empty() : Optional.of(TildeExpander.of(file)));
    }

    public static String readToken(Path file) {
        try {
            return BearerTokenParser.parse(TextFileReader.read(file), file.toString());
        } catch (TextEncodingException e) {
            throw new CtlException(ExitCode.ACCESS_DENIED, e.getMessage(), null, e);
        } catch (IOException e) {
            BearerTokenParser.rejectAsPath(file);
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "cannot read the token file " + file,
                    "check the path and the file permissions",
                    e);
        }
    }
}
