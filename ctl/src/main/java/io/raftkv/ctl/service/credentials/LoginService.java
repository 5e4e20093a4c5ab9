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
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Obtains a token for the invocation's context and stores it there, together with any TLS files that were specified.
 */
public record LoginService(SelectedContext selected, ConnectedCluster cluster, OperatorIdentity operator) {
    private static final Duration PERSONAL_TOKEN_TTL = Duration.ofDays(30);
    /** The TTL of the JWT, which is the only credential while no leader can store a token. */
    private static final Duration FALLBACK_JWT_TTL = Duration.ofHours(12);

    private static final Set<ErrorCode> TOKEN_STORE_UNAVAILABLE =
            Set.of(ErrorCode.NO_LEADER, ErrorCode.NOT_READY, ErrorCode.CONFLICT);
    private static final List<Grant> ADMIN = List.of(Grant.of(Role.ADMIN));
    private static final int NAME_CHARS_MAX = 64;

    /** @throws CtlException if the context is not stored in a file */
    public LoginService {
        selected.stored();
    }

    /** Returns the path of the token file. */
    public Path file() {
        return selected.localFile("tokens", "");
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
        ContextTlsUpdater tls = new ContextTlsUpdater(selected, cluster);
        tls.enableTls(node);
        tls.refreshTrust(node);
        return store(signJwtOnHost(selected.current().node(node.id()).orElse(node)), true);
    }

    /** Works like {@link #viaHost}, with the first host of the inventory that can issue a valid token. */
    public WhoAmIResponse viaAnyHost() throws IOException {
        CtlException failure = CtlException.refused("the context has no hosts", "raftkvctl login --token-file FILE");
        for (NodeEntry node : selected.current().nodes()) {
            try {
                return viaHost(node);
            } catch (CtlException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private WhoAmIResponse store(String token, boolean exchange) throws IOException {
        try (AgentClient agents = AgentClient.of(selected.current(), Optional.of(token), cluster.requestTimeout())) {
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
        return cluster.node(node).software().signToken(personalTokenName(), FALLBACK_JWT_TTL);
    }

    /** Returns the name of the token that {@link #viaHost} obtains, such as {@code alice@ops1}. */
    public String personalTokenName() {
        String name = ((operator.sudoUser() == null ? operator.user() : operator.sudoUser()) + "@" + operator.host())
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
            cluster.output()
                    .warn("using a JWT that is valid for " + FALLBACK_JWT_TTL.toHours()
                            + " hours, because the cluster cannot store a token now: " + e.getMessage());
            return Optional.empty();
        }
        List<String> others = administrators.stream()
                .map(StoredToken::name)
                .filter(other -> !other.equals(name))
                .toList();
        if (!others.isEmpty()) {
            cluster.output()
                    .info("other administrators: " + String.join(", ", others)
                            + ". If one of these tokens is lost: raftkvctl token revoke NAME");
        }
        return Optional.of(new WhoAmIResponse(name, "token", ADMIN, expiryMillis, false));
    }
}
