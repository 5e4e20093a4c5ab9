package io.raftkv.node.token;

import io.raftkv.api.access.JwtRevocation;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.auth.TokenStore;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.statemachine.KeyRange;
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

/**
 * The tokens and the revoked JWTs of the state, as applied on this node. Requests read it without waiting; only the apply
 * thread changes it.
 */
public final class ReplicatedTokenStore implements SystemRecordCache, TokenStore {
    private static final String TOKEN_PREFIX = "token/";
    private static final String DENIAL_PREFIX = "denied/";
    /** All threads read the time of a token's last use, so it is rarely written. */
    private static final long LAST_USED_RESOLUTION_MILLIS =
            Duration.ofMinutes(1).toMillis();

    private final String nodeId;
    private final String clusterId;
    private final long sinceMillis = System.currentTimeMillis();
    private final Map<String, Long> lastUsedMillis = new ConcurrentHashMap<>();
    private volatile Records records = new Records();
    private final AtomicLong changes = new AtomicLong();
    private volatile boolean current;

    /** Replaced as a whole with the state, so that no request meets half of a snapshot. */
    private final class Records {
        private final Map<String, StoredToken> byName = new ConcurrentHashMap<>();
        private final Map<String, StoredToken> byHash = new ConcurrentHashMap<>();
        private final Map<String, JwtRevocation> denials = new ConcurrentHashMap<>();

        /** @return whether it is a record of these */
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
            } else {
                return false;
            }
            return true;
        }

        /** The new one first: a secret that both have is never missing. */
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

    public ReplicatedTokenStore(String nodeId, String clusterId) {
        this.nodeId = nodeId;
        this.clusterId = clusterId;
    }

    @Override
    public void load(KeySpaceReader reader) {
        Records loaded = new Records();
        for (String prefix : List.of(TOKEN_PREFIX, DENIAL_PREFIX)) {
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
        // Each change makes every watcher show its credentials again, and other records change every second.
        if (records.apply(key, value)) {
            changes.incrementAndGet();
        }
    }

    @Override
    public long changeCount() {
        return changes.get();
    }

    /** The node has applied what its cluster had committed when it started. */
    public void markCaughtUp() {
        current = true;
    }

    @Override
    public boolean isCaughtUp() {
        return current;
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

    /** Whether the state has records that versions 1.0 and 1.1 would ignore. */
    public boolean isUsed() {
        return size() > 0;
    }

    int size() {
        return records.byName.size() + records.denials.size();
    }

    Optional<StoredToken> findByName(String name) {
        return Optional.ofNullable(records.byName.get(name))
                .filter(token -> token.cluster().equals(clusterId));
    }

    /** @param revision of the state, read before this was called */
    TokensResponse list(long revision, boolean withHashes) {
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
                        .toList());
    }

    /**
     * What the entry that opens an epoch has to change. Tokens that this very cluster had until now take the place of all
     * others. Those of a cluster that only stood in for it are added: clients still hold the ones of the backup.
     *
     * @param carried what was in force on these machines before the restore; empty if nobody could be asked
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
        });
        carried.ifPresent(live -> {
            live.tokens().forEach(token -> mutations.add(put(token.withCluster(clusterId))));
            live.denied().forEach(jwtRevocation -> mutations.add(put(jwtRevocation)));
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

    static Mutation delete(String name) {
        return new Mutation.Delete(Bytes.utf8(TOKEN_PREFIX + name));
    }
}
