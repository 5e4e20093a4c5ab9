package io.raftkv.node.token;

import io.raftkv.api.ApiException;
import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.auth.TokenLookup;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Indexes the tokens and JWT revocations in this node's applied state. Reads never block, and only the apply thread
 * writes.
 */
public final class ReplicatedTokenStore implements SystemRecordCache, TokenLookup {
    private static final String TOKEN_PREFIX = "token/";
    private static final String DENIAL_PREFIX = "denied/";
    private static final String ORIGIN_PREFIX = "origin/";
    /** Limits writes of a token's last-used time, which all threads read. */
    private static final long LAST_USED_RESOLUTION_MILLIS =
            Duration.ofMinutes(1).toMillis();

    private final String nodeId;
    private final String clusterId;
    private final Supplier<Optional<ApiException>> fenceRejection;
    private final long sinceMillis = System.currentTimeMillis();
    private final Map<String, Long> lastUsedMillis = new ConcurrentHashMap<>();
    private volatile Records records = new Records();
    private final AtomicLong changes = new AtomicLong();
    private volatile boolean current;

    /**
     * The token indexes. They are replaced atomically with the state, so that no request sees a partially loaded
     * snapshot.
     */
    private final class Records {
        private final Map<String, StoredToken> byName = new ConcurrentHashMap<>();
        private final Map<String, StoredToken> byHash = new ConcurrentHashMap<>();
        private final Map<String, JwtRevocation> denials = new ConcurrentHashMap<>();
        private final Map<String, SecretOrigin> origins = new ConcurrentHashMap<>();

        /** @return whether the key is a token, revocation or origin record */
        boolean apply(Bytes key, StoredValue value) {
            String text = key.toUtf8();
            if (text.startsWith(TOKEN_PREFIX)) {
                applyToken(text.substring(TOKEN_PREFIX.length()), value);
            } else if (text.startsWith(DENIAL_PREFIX)) {
                denials.compute(
                        text.substring(DENIAL_PREFIX.length()),
                        (name, previous) -> value == null
                                ? null
                                : SystemRecordCache.decode(value, JwtRevocation.class)
                                        .value());
            } else if (text.startsWith(ORIGIN_PREFIX)) {
                origins.compute(
                        text.substring(ORIGIN_PREFIX.length()),
                        (hash, previous) -> value == null
                                ? null
                                : SystemRecordCache.decode(value, SecretOrigin.class)
                                        .value());
            } else {
                return false;
            }
            return true;
        }

        /** Adds the new token before removing the old one, so that a secret they share is never missing. */
        private void applyToken(String name, StoredValue value) {
            StoredToken updated = value == null
                    ? null
                    : SystemRecordCache.decode(value, StoredToken.class).value();
            StoredToken previous = updated == null ? byName.remove(name) : byName.put(name, updated);
            if (updated == null) {
                lastUsedMillis.remove(name);
            } else if (updated.cluster().equals(clusterId)) {
                updated.secrets().forEach(secret -> byHash.put(secret.sha256(), updated));
            }
            if (previous != null && !previous.equals(updated)) {
                previous.secrets().forEach(secret -> byHash.remove(secret.sha256(), previous));
            }
        }
    }

    public ReplicatedTokenStore(String nodeId, String clusterId, Supplier<Optional<ApiException>> fenceRejection) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.fenceRejection = fenceRejection;
    }

    @Override
    public void load(KeySpaceReader reader) {
        Records loaded = new Records();
        for (String prefix : List.of(TOKEN_PREFIX, DENIAL_PREFIX, ORIGIN_PREFIX)) {
            reader.scan(KeyNamespace.SYSTEM, KeyRange.prefix(Bytes.utf8(prefix)), false, (key, value) -> {
                loaded.apply(key, value);
                return true;
            });
        }
        records = loaded;
        changes.incrementAndGet();
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        // Ignore other records, which change every second: each counted change reauthenticates every watcher.
        if (records.apply(key, value)) {
            changes.incrementAndGet();
        }
    }

    @Override
    public long changeCount() {
        return changes.get();
    }

    /** Records that the node has applied everything that was committed when it started. */
    public void markCaughtUp() {
        current = true;
    }

    @Override
    public boolean isCaughtUp() {
        return current;
    }

    @Override
    public Optional<ApiException> fenceRejection() {
        return fenceRejection.get();
    }

    @Override
    public Optional<StoredToken> find(String sha256) {
        return Optional.ofNullable(records.byHash.get(sha256));
    }

    @Override
    public long revokedBefore(String subject) {
        JwtRevocation jwtRevocation = records.denials.get(subject);
        return jwtRevocation == null ? Long.MIN_VALUE : jwtRevocation.beforeMs();
    }

    @Override
    public void recordUse(String name, long nowMillis) {
        Long last = lastUsedMillis.get(name);
        if (last == null || nowMillis - last >= LAST_USED_RESOLUTION_MILLIS) {
            lastUsedMillis.put(name, nowMillis);
        }
    }

    /** Returns whether the state has any record in the format {@code access}. */
    public boolean isUsed() {
        return size() > 0;
    }

    @Override
    public Optional<SecretOrigin> origin(String sha256) {
        return Optional.ofNullable(records.origins.get(sha256));
    }

    List<SecretOrigin> origins() {
        return List.copyOf(records.origins.values());
    }

    int size() {
        return records.byName.size() + records.denials.size();
    }

    Optional<StoredToken> findByName(String name) {
        return Optional.ofNullable(records.byName.get(name))
                .filter(token -> token.cluster().equals(clusterId));
    }

    /** @param revision the state's revision, read before this call */
    public TokensResponse list(long revision, boolean withHashes) {
        Records now = records;
        return new TokensResponse(
                nodeId,
                clusterId,
                revision,
                sinceMillis,
                now.byName.values().stream()
                        .filter(token -> token.cluster().equals(clusterId))
                        .sorted(Comparator.comparing(StoredToken::name))
                        .map(token -> token.forResponse(withHashes, lastUsedMillis.get(token.name())))
                        .toList(),
                now.denials.values().stream()
                        .sorted(Comparator.comparing(JwtRevocation::name))
                        .toList(),
                withHashes ? origins() : null);
    }

    /**
     * Returns the mutations for the entry that opens an epoch. Carried tokens from this same cluster replace all
     * others. Tokens from an interim cluster are added instead, because clients still hold the backup's tokens.
     *
     * @param carried the tokens that were active on these hosts before the restore, or empty if no node could be
     *     queried
     */
    public List<Mutation> forNewEpoch(Optional<TokensResponse> carried) {
        Records now = records;
        boolean replaced =
                carried.filter(live -> live.clusterId().equals(clusterId)).isPresent();
        List<Mutation> mutations = new ArrayList<>();
        now.byName.forEach((name, token) -> {
            if (replaced || !token.cluster().equals(clusterId)) {
                mutations.add(delete(name));
            }
            if (!token.cluster().equals(clusterId)) { // its secrets stay valid there, so they must not appear revoked
                token.secrets()
                        .forEach(secret -> origin(secret.sha256()).ifPresent(origin -> mutations.add(delete(origin))));
            }
        });
        carried.ifPresent(live -> {
            live.tokens().forEach(token -> mutations.add(put(token.withCluster(clusterId))));
            live.denied().forEach(jwtRevocation -> mutations.add(put(jwtRevocation)));
            Stream.ofNullable(live.origins())
                    .flatMap(List::stream)
                    .filter(origin -> !origin.equals(now.origins.get(origin.sha256())))
                    .forEach(origin -> mutations.add(put(origin)));
        });
        return mutations;
    }

    static Mutation put(StoredToken token) {
        return new Mutation.Put(Bytes.utf8(TOKEN_PREFIX + token.name()), SystemRecordCache.encode(token));
    }

    static Mutation put(JwtRevocation jwtRevocation) {
        return new Mutation.Put(
                Bytes.utf8(DENIAL_PREFIX + jwtRevocation.name()), SystemRecordCache.encode(jwtRevocation));
    }

    static Mutation put(SecretOrigin origin) {
        return new Mutation.Put(Bytes.utf8(ORIGIN_PREFIX + origin.sha256()), SystemRecordCache.encode(origin));
    }

    static Mutation delete(SecretOrigin origin) {
        return new Mutation.Delete(Bytes.utf8(ORIGIN_PREFIX + origin.sha256()));
    }

    static Mutation delete(String name) {
        return new Mutation.Delete(Bytes.utf8(TOKEN_PREFIX + name));
    }
}
