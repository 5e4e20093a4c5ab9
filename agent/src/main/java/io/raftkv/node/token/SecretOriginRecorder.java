package io.raftkv.node.token;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.command.Mutation;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the {@link SecretOrigin} mutations that accompany a token change. Each origin contains its whole chain of
 * issuers, so revoking a token or reusing its name does not break the chain.
 */
record SecretOriginRecorder(ReplicatedTokenStore store, Clock clock) {
    static final int ISSUERS_MAX = 16;

    /** The number of removed secrets that the audit log can still attribute to their tokens. */
    static final int RETIRED_MAX = 1000;

    /** Returns the mutation that records a new secret's issuers. */
    Mutation issue(String token, SecretHash secret, Caller caller) {
        Optional<SecretOrigin> parent = Optional.ofNullable(caller.secretHash()).flatMap(store::origin);
        Set<String> issuers = new LinkedHashSet<>(List.of(caller.name()));
        parent.ifPresent(origin -> issuers.addAll(origin.issuedBy()));
        // A login exchanges a JWT for a token of the same name. The cluster does not know who holds any other JWT.
        boolean traced = caller.kind() == CallerKind.JWT
                ? caller.name().equals(token)
                : parent.filter(SecretOrigin::traced).isPresent();
        return ReplicatedTokenStore.put(new SecretOrigin(
                secret.sha256(),
                token,
                issuers.stream().limit(ISSUERS_MAX).toList(),
                traced && issuers.size() <= ISSUERS_MAX,
                clock.millis()));
    }

    /** Returns the mutations that record the removal of a token's secrets and delete the oldest such records. */
    List<Mutation> retire(StoredToken token, List<SecretHash> secrets) {
        List<Mutation> mutations = new ArrayList<>();
        store.origins().stream()
                .filter(origin -> store.find(origin.sha256()).isEmpty())
                // A certificate's origin is the only record of its revocation.
                .filter(origin -> !origin.sha256().equals(TokenSecretFormat.certificateHash(origin.token())))
                .sorted(Comparator.comparingLong(SecretOrigin::updatedMs).reversed())
                .skip(RETIRED_MAX - secrets.size())
                .forEach(origin -> mutations.add(ReplicatedTokenStore.delete(origin)));
        for (SecretHash secret : secrets) {
            Optional<SecretOrigin> known = store.origin(secret.sha256());
            mutations.add(ReplicatedTokenStore.put(new SecretOrigin(
                    secret.sha256(),
                    token.name(),
                    known.map(SecretOrigin::issuedBy).orElse(List.of(token.createdBy())),
                    known.filter(SecretOrigin::traced).isPresent(),
                    clock.millis())));
        }
        return mutations;
    }
}
