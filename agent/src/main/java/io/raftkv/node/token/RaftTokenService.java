package io.raftkv.node.token;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.auth.Caller;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link TokenService} on a running node. Changes run one at a time, on the {@link LeaderExecutor} thread. */
public final class RaftTokenService implements TokenService {
    private static final Logger LOG = LoggerFactory.getLogger(RaftTokenService.class);
    private static final Duration OVERLAP_MAX = Duration.ofDays(365);
    private static final int SUBJECT_CHARS_MAX = 256;

    private final NodeIdentity self;
    private final ReplicatedTokenStore tokenStore;
    private final MemberRecordCache members;
    private final MembershipWriter changes;
    private final LeaderExecutor executor;
    private final ServingGate gate;
    private final LongSupplier revision;
    private final Clock clock;
    private final SecretOriginRecorder origins;

    /** @param revision the revision of this node's state */
    public RaftTokenService(
            NodeIdentity self,
            ReplicatedTokenStore tokenStore,
            MemberRecordCache members,
            MembershipWriter changes,
            LeaderExecutor executor,
            ServingGate gate,
            LongSupplier revision,
            Clock clock) {
        this.self = self;
        this.tokenStore = tokenStore;
        this.members = members;
        this.changes = changes;
        this.executor = executor;
        this.gate = gate;
        this.revision = revision;
        this.clock = clock;
        this.origins = new SecretOriginRecorder(tokenStore, clock);
    }

    @Override
    public TokensResponse list(boolean withHashes) {
        return tokenStore.list(revision.getAsLong(), withHashes);
    }

    @Override
    public CompletableFuture<TokenChangeResponse> create(CreateTokenRequest request, Caller caller) {
        String name = name(request.name());
        SecretHash secret = secret(request.sha256());
        List<Grant> grants = grants(request.grants());
        if (Boolean.TRUE.equals(request.update())) {
            return change("updated", name, () -> replaceGrants(requireToken(name), secret, grants));
        }
        requireFuture(request.expiresMs());
        return change("made", name, () -> {
            Optional<StoredToken> current = tokenStore.findByName(name);
            if (current.isPresent()) {
                if (isCurrentSecret(current.get(), secret)
                        && current.get().grants().equals(grants)
                        && Objects.equals(current.get().expiresMs(), request.expiresMs())) {
                    return List.of();
                }
                throw conflict("there is already a token '" + name
                        + "'. Remedy: choose another name, or rotate the existing token: raftkvctl token"
                        + " rotate " + name);
            }
            requireUnused(secret);
            requireSupportAndCapacity();
            String cluster = self.clusterId().toString();
            return List.of(
                    origins.issue(name, secret, caller),
                    ReplicatedTokenStore.put(new StoredToken(
                            name,
                            cluster,
                            grants,
                            clock.millis(),
                            caller.name(),
                            request.expiresMs(),
                            List.of(secret),
                            null)));
        });
    }

    private static List<Mutation> replaceGrants(StoredToken token, SecretHash secret, List<Grant> grants) {
        if (!isCurrentSecret(token, secret)) {
            throw conflict("the token '" + token.name() + "' has another secret now: repeat the command");
        }
        return List.of(ReplicatedTokenStore.put(token.withGrants(grants)));
    }

    @Override
    public CompletableFuture<TokenChangeResponse> rotate(RotateTokenRequest request, Caller caller) {
        String name = name(request.name());
        SecretHash secret = secret(request.sha256());
        Long overlap = request.overlapMs();
        if (overlap == null || overlap < 0 || overlap > OVERLAP_MAX.toMillis()) {
            throw badRequest("field 'overlap_ms' must be between 0 and " + OVERLAP_MAX.toMillis());
        }
        requireFuture(request.expiresMs());
        return change("rotated", name, () -> {
            StoredToken token = requireToken(name);
            if (token.usesCertificate()) {
                throw conflict(TokenApi.certificateRotationRefusal(name));
            }
            if (secret.sha256().equals(TokenSecretFormat.certificateHash(name))) {
                throw conflict("a rotation cannot replace a secret with a certificate: create another token");
            }
            if (isCurrentSecret(token, secret)) {
                return overlap == 0 ? endOverlap(token) : List.of();
            }
            requireUnused(secret);
            List<SecretHash> secrets = new ArrayList<>(List.of(secret));
            SecretHash before = token.secrets().get(0);
            // The overlap never extends a secret's validity or reinstates an expired secret.
            long until =
                    Math.min(secret.sinceMs() + overlap, Objects.requireNonNullElse(token.expiresMs(), Long.MAX_VALUE));
            if (until > secret.sinceMs()) {
                secrets.add(new SecretHash(before.sha256(), before.sinceMs(), until));
            }
            List<SecretHash> removed =
                    token.secrets().subList(secrets.size() - 1, token.secrets().size());
            return retiring(
                    token,
                    removed,
                    origins.issue(name, secret, caller),
                    ReplicatedTokenStore.put(token.withSecrets(secrets, request.expiresMs())));
        });
    }

    private List<Mutation> endOverlap(StoredToken token) {
        List<SecretHash> secrets = token.secrets();
        return secrets.size() == 1
                ? List.of()
                : retiring(
                        token,
                        secrets.subList(1, secrets.size()),
                        ReplicatedTokenStore.put(token.withSecrets(secrets.subList(0, 1), token.expiresMs())));
    }

    /** Returns a change to a token, preceded by the records of the secrets that the change removes. */
    private List<Mutation> retiring(StoredToken token, List<SecretHash> removed, Mutation... change) {
        return Stream.concat(origins.retire(token, removed).stream(), Stream.of(change))
                .toList();
    }

    @Override
    public CompletableFuture<TokenChangeResponse> revoke(String name) {
        return change("revoked", name(name), () -> {
            StoredToken token = requireToken(name);
            return retiring(token, token.secrets(), ReplicatedTokenStore.delete(name));
        });
    }

    @Override
    public CompletableFuture<TokenChangeResponse> deny(String subject) {
        if (subject.isBlank()
                || subject.length() > SUBJECT_CHARS_MAX
                || subject.chars().anyMatch(Character::isISOControl)) {
            throw badRequest("the name must be one line of at most " + SUBJECT_CHARS_MAX + " characters");
        }
        return change("denied", subject, () -> {
            requireSupportAndCapacity();
            long before = Math.max(clock.millis(), tokenStore.revokedBefore(subject));
            return List.of(ReplicatedTokenStore.put(new JwtRevocation(subject, before)));
        });
    }

    /** @param decision supplies the mutations to write, or none if the change was already made */
    private CompletableFuture<TokenChangeResponse> change(
            String action, String name, Supplier<List<Mutation>> decision) {
        return executor.submitAsLeader(gate, changes, () -> {
            if (gate.isClosed(NotServingReason.STARTING)) { // the entry that opens an epoch may replace all tokens
                throw new ApiException(ErrorCode.NOT_READY, "this node is starting");
            }
            List<Mutation> mutations = decision.get();
            if (!mutations.isEmpty()) {
                changes.write(List.of(), mutations.toArray(Mutation[]::new));
                LOG.info("token {} name=\"{}\"", action, name);
            }
            return new TokenChangeResponse(name, revision.getAsLong());
        });
    }

    private StoredToken requireToken(String name) {
        return tokenStore
                .findByName(name)
                .orElseThrow(() -> new ApiException(ErrorCode.TOKEN_NOT_FOUND, "there is no token '" + name + "'"));
    }

    private static boolean isCurrentSecret(StoredToken token, SecretHash secret) {
        return token.secrets().get(0).sha256().equals(secret.sha256());
    }

    private void requireUnused(SecretHash secret) {
        if (tokenStore.find(secret.sha256()).isPresent()) {
            throw conflict("another token already uses this secret: generate a new secret");
        }
    }

    private void requireSupportAndCapacity() {
        members.contents().requireReadable(TokenApi.FORMAT, TokenApi.FORMAT_VERSION);
        if (tokenStore.size() >= TokenApi.TOKENS_MAX) {
            throw conflict("the limit of " + TokenApi.TOKENS_MAX + " tokens has been reached: revoke unused tokens");
        }
    }

    private static String name(String name) {
        if (name == null || !TokenApi.NAME.matcher(name).matches()) {
            throw badRequest("a token name must have at most 64 letters, digits, '.', '_', '@' and '-', and must"
                    + " begin with a letter or digit");
        }
        return name;
    }

    private SecretHash secret(String sha256) {
        if (sha256 == null || !sha256.matches("[0-9a-f]{64}")) {
            throw badRequest("field 'sha256' must be the SHA-256 of the secret: 64 digits from 0-9 and a-f");
        }
        return new SecretHash(sha256, clock.millis(), null);
    }

    private static List<Grant> grants(List<Grant> grants) {
        if (grants == null || grants.isEmpty() || grants.size() > TokenApi.GRANTS_MAX) {
            throw badRequest("a token needs between 1 and " + TokenApi.GRANTS_MAX + " grants");
        }
        for (Grant grant : grants) {
            if (grant == null || grant.role() == null || grant.role() == Role.PUBLIC) {
                throw badRequest("the role of a grant must be monitor, read, write, backup or admin");
            }
            if (!grant.prefix().isEmpty() && grant.role() != Role.READ && grant.role() != Role.WRITE) {
                throw badRequest("the role " + grant.role().label() + " applies to all keys and cannot have a prefix");
            }
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(grant.prefix())
                    || grant.prefix().getBytes(StandardCharsets.UTF_8).length > TokenApi.PREFIX_BYTES_MAX) {
                throw badRequest("a prefix must be text of at most " + TokenApi.PREFIX_BYTES_MAX + " bytes");
            }
        }
        return List.copyOf(grants);
    }

    private void requireFuture(Long expiresMillis) {
        if (expiresMillis != null && expiresMillis <= clock.millis()) {
            throw badRequest("field 'expires_ms' is in the past according to this node's clock; the value is in"
                    + " milliseconds since 1970");
        }
    }

    private static ApiException badRequest(String message) {
        return new ApiException(ErrorCode.BAD_REQUEST, message);
    }

    private static ApiException conflict(String message) {
        return new ApiException(ErrorCode.CONFLICT, message);
    }
}
