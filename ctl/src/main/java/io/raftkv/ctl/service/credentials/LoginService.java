package io.raftkv.ctl.service.credentials;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Obtains a token for the invocation's context and stores it there, together with any TLS files that were specified.
 */
public final class LoginService {
    private static final Duration PERSONAL_TOKEN_TTL = Duration.ofDays(30);
    /** The TTL of the JWT, which is the only credential while no leader can store a token. */
    private static final Duration FALLBACK_JWT_TTL = Duration.ofHours(12);

    private static final Set<ErrorCode> TOKEN_STORE_UNAVAILABLE =
            Set.of(ErrorCode.NO_LEADER, ErrorCode.NOT_READY, ErrorCode.CONFLICT);
    private static final List<Grant> ADMIN = List.of(Grant.of(Role.ADMIN));
    private static final int NAME_CHARS_MAX = 64;

    private final SelectedContext selected;
    private final HostConnector hosts;
    private final Output output;
    private final Supplier<Duration> timeout;
    private final Map<String, String> environment;

    /**
     * Creates a login for the invocation's context.
     *
     * @throws CtlException if the context is not stored in a file
     */
    public LoginService(
            SelectedContext selected,
            HostConnector hosts,
            Output output,
            Supplier<Duration> timeout,
            Map<String, String> environment) {
        this.selected = selected;
        this.hosts = hosts;
        this.output = output;
        this.timeout = timeout;
        this.environment = environment;
        selected.stored();
    }

    /** Returns the path of the token file. */
    public Path file() {
        return selected.store()
                .writable()
                .path()
                .toAbsolutePath()
                .resolveSibling("tokens")
                .resolve(selected.current().name());
    }

    /**
     * Verifies and stores a token.
     *
     * @return the token's identity; if it is anonymous, nothing was stored
     */
    public WhoAmIResponse withToken(String token) throws IOException {
        return store(token, false);
    }

    /**
     * Obtains and stores an admin token, using root access to the node's host. If the node uses TLS, the context is
     * switched to HTTPS first.
     */
    public WhoAmIResponse viaHost(NodeEntry node) throws IOException {
        ContextTlsUpdater tls = new ContextTlsUpdater(selected, hosts, output, timeout);
        tls.enableTls(node);
        tls.refreshTrust(node);
        return store(signJwtOnHost(selected.current().node(node.id()).orElse(node)), true);
    }

    private WhoAmIResponse store(String token, boolean exchange) throws IOException {
        try (AgentClient agents = AgentClient.of(selected.current(), Optional.of(token), timeout.get())) {
            WhoAmIResponse identity = agents.whoAmI();
            if (identity.isAnybody()) {
                return identity;
            }
            Path file = file();
            Files.createDirectories(file.getParent());
            Optional<WhoAmIResponse> personal =
                    exchange ? storePersonal(agents, identity.name(), file) : Optional.empty();
            if (personal.isEmpty()) {
                StagedSecretFile.write(file, token);
            }
            selected.store()
                    .writable()
                    .with(selected.stored()
                            .withTokenFile(file)
                            .withTls(selected.current().tls().absolute()))
                    .save();
            return personal.orElse(identity);
        }
    }

    private String signJwtOnHost(NodeEntry node) {
        return hosts.service(node).software().signToken(personalTokenName(), FALLBACK_JWT_TTL);
    }

    /** Returns the name of the token that {@link #viaHost} obtains, such as {@code alice@ops1}. */
    public String personalTokenName() {
        OperatorIdentity self = OperatorIdentity.of(environment);
        String name = ((self.sudoUser() == null ? self.user() : self.sudoUser()) + "@" + self.host())
                .replaceAll("[^A-Za-z0-9._@-]", "_")
                .replaceFirst("^[^A-Za-z0-9]+", "");
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
    }

    /**
     * Exchanges the JWT for a stored token, which can be listed and revoked individually. An earlier token with the
     * same name becomes invalid.
     *
     * @return empty if the cluster cannot currently store tokens
     */
    private Optional<WhoAmIResponse> storePersonal(AgentClient agents, String name, Path file) throws IOException {
        String secret = TokenSecretFormat.random();
        String hash = TokenSecretFormat.hash(secret);
        long expiryMillis = Instant.now().plus(PERSONAL_TOKEN_TTL).toEpochMilli();
        List<StoredToken> administrators = agents.tokens(false).tokens().stream()
                .filter(token -> token.grants().containsAll(ADMIN))
                .toList();
        boolean exists = administrators.stream().anyMatch(token -> token.name().equals(name));
        try (StagedSecretFile next = StagedSecretFile.prepare(file, secret)) {
            TokenPropagationStatus.applyAndAwait(
                    selected.current(),
                    agents,
                    () -> exists
                            ? agents.rotateToken(new RotateTokenRequest(name, hash, 0L, expiryMillis))
                            : agents.createToken(new CreateTokenRequest(name, hash, ADMIN, expiryMillis)));
            next.commit();
        } catch (AgentException e) {
            if (!TOKEN_STORE_UNAVAILABLE.contains(e.errorCode())) {
                throw e;
            }
            output.warn("using a JWT that is valid for " + FALLBACK_JWT_TTL.toHours()
                    + " hours, because the cluster cannot store a token now: " + e.getMessage());
            return Optional.empty();
        }
        List<String> others = administrators.stream()
                .map(StoredToken::name)
                .filter(other -> !other.equals(name))
                .toList();
        if (!others.isEmpty()) {
            output.info("other administrators: " + String.join(", ", others)
                    + ". If one of these tokens is lost: raftkvctl token revoke NAME");
        }
        return Optional.of(new WhoAmIResponse(name, "token", ADMIN, expiryMillis, false));
    }
}
