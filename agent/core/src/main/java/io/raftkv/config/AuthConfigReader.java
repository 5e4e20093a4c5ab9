package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.AUTH_ANONYMOUS;
import static io.raftkv.config.ConfigKeys.AUTH_ENABLED;
import static io.raftkv.config.ConfigKeys.CLUSTER_TOKEN;
import static io.raftkv.config.ConfigKeys.CLUSTER_TOKEN_ALSO;
import static io.raftkv.config.ConfigKeys.JWT_AUDIENCE;
import static io.raftkv.config.ConfigKeys.JWT_SECRET;
import static io.raftkv.config.ConfigKeys.JWT_SECRET_ALSO;
import static io.raftkv.config.ConfigKeys.PUBLIC_STATS;

import io.raftkv.tls.PemFiles;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and validates the {@code auth} section, and derives the cluster token if none is set. */
record AuthConfigReader(SettingsParser settings, List<String> warnings) {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final String PURPOSE = "raftkv cluster token, version 1";
    private static final String SECURE_CLUSTER_HINT = "; secure the cluster with: raftkvctl access enable";

    AuthConfig read() {
        Optional<Secret> jwtSecret = secret(JWT_SECRET);
        Optional<Secret> secondaryJwtSecret = secret(JWT_SECRET_ALSO);
        Optional<Secret> token = secret(CLUSTER_TOKEN);
        Optional<Secret> secondaryToken = secret(CLUSTER_TOKEN_ALSO);
        if (token.isEmpty()) {
            token = jwtSecret.map(AuthConfigReader::deriveClusterToken);
            secondaryToken = secondaryToken.or(() -> secondaryJwtSecret.map(AuthConfigReader::deriveClusterToken));
        }
        AuthConfig auth = new AuthConfig(
                settings.value(AUTH_ENABLED),
                settings.value(AUTH_ANONYMOUS).equals("admin"),
                primaryAndSecondary(jwtSecret, secondaryJwtSecret),
                settings.optional(JWT_AUDIENCE).filter(audience -> !audience.isBlank()),
                primaryAndSecondary(token, secondaryToken),
                settings.value(PUBLIC_STATS),
                settings.value(ConfigKeys.PUBLIC_METRICS));
        if (auth.enabled() && !settings.isSet(JWT_SECRET)) {
            settings.addProblem(
                    AUTH_ENABLED,
                    "is true, but there is no JWT secret: set " + EnvironmentSettingsReader.JWT_SECRET + " or "
                            + EnvironmentSettingsReader.JWT_SECRET_FILE + ", at least 32 bytes");
        }
        if (!auth.enabled() && settings.isSet(AUTH_ANONYMOUS)) {
            settings.addProblem(
                    AUTH_ANONYMOUS, "is set, but auth.enabled is false: requests would not be authenticated");
        }
        return auth;
    }

    /** Returns warnings about settings that allow access control to be bypassed. */
    static List<String> securityWarnings(AgentConfig config) {
        List<String> securityWarnings = new ArrayList<>();
        TlsConfig raftTls = config.raft().tls();
        if ((!config.auth().enabled() || config.auth().anonymousAdmin())
                && !config.loopback().contains(ConfigKeys.HTTP_ADDR)) {
            securityWarnings.add((config.auth().enabled() ? "auth.anonymous is admin" : "auth.enabled is false")
                    + ": anyone who can reach the HTTP port can read, write and change the cluster"
                    + SECURE_CLUSTER_HINT);
        }
        if (config.auth().enabled() && config.raft().enabled() && !raftTls.enabled()) {
            securityWarnings.add(
                    "auth.enabled is true, but raft.tls.enabled is not: anyone who can reach the Raft port can read and"
                            + " write without a token");
        }
        if (config.auth().enabled() && !config.tls().enabled()) {
            securityWarnings.add(
                    "auth.enabled is true, but tls.enabled is not: anyone on the network can read the tokens");
        }
        if (config.tls().isMigrating()) {
            securityWarnings.add("tls.plain is " + plain(config.tls())
                    + ": the HTTP port also accepts plaintext requests"
                    + (config.tls().clientAuth() ? ", which have no client certificate" : "") + SECURE_CLUSTER_HINT);
        }
        if (config.raft().enabled() && raftTls.isMigrating()) {
            securityWarnings.add("raft.tls.plain is " + plain(raftTls)
                    + ": anyone who can reach the Raft port can act as a member" + SECURE_CLUSTER_HINT);
        }
        return securityWarnings;
    }

    /** Rejects a configuration in which a client's certificate would also be valid on the Raft port. */
    static void checkMemberAuthority(SettingsParser settings, AgentConfig config) {
        RaftConfig raft = config.raft();
        if (!raft.enabled() || raft.peerName().isPresent()) {
            return;
        }
        List<X509Certificate> ofMembers = authorities(raft.tls().ca());
        if (Stream.of(
                        config.tls().ca().filter(any -> config.tls().clientAuth()),
                        config.etcd().flatMap(EtcdConfig::clientCa))
                .anyMatch(ofClients -> !Collections.disjoint(ofMembers, authorities(ofClients)))) {
            settings.addProblem(
                    ConfigKeys.RAFT_TLS_CA,
                    "has a CA that also signs client certificates, so any of those clients could act as a member. Set a name that"
                            + " only member certificates have: raftkvctl config apply --set raft.tls.peer_name=NAME");
        }
    }

    private static String plain(TlsConfig tls) {
        return tls.plain().name().toLowerCase(Locale.ROOT);
    }

    private static List<X509Certificate> authorities(Optional<Path> file) {
        try {
            return file.isPresent() ? PemFiles.certificates(file.get()) : List.of();
        } catch (IOException reportedWithItsKey) {
            return List.of();
        }
    }

    /**
     * Ignores a secondary secret that has no primary, because it would become active when it should only be accepted.
     */
    private static List<Secret> primaryAndSecondary(Optional<Secret> primary, Optional<Secret> secondary) {
        return primary.isEmpty()
                ? List.of()
                : Stream.concat(primary.stream(), secondary.stream()).toList();
    }

    private Optional<Secret> secret(ConfigKey<Secret> key) {
        Optional<Secret> secret = settings.optional(key);
        String text = secret.map(Secret::value).orElse("");
        if (!ValueParsers.unquote(text).equals(text) || text.startsWith(BYTE_ORDER_MARK)) {
            warnings.add(key.name()
                    + ": the quotes, whitespace or byte order mark around the value are part of the secret, as"
                    + " they were in version 1.0.0. If you remove them, do so on all nodes, because members must"
                    + " use the same secret");
        }
        return secret;
    }

    /**
     * Derives the default cluster token from the JWT secret, which all nodes share, so that a cluster with
     * {@code auth.enabled} needs no second secret. The JWT secret cannot be recovered from the token.
     */
    private static Secret deriveClusterToken(Secret jwtSecret) {
        byte[] key = jwtSecret.value().getBytes(StandardCharsets.UTF_8);
        return new Secret(HexFormat.of().formatHex(Sha256.hmac(key, PURPOSE.getBytes(StandardCharsets.UTF_8))));
    }
}
