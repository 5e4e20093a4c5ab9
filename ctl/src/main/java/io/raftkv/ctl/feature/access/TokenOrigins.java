package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.api.access.TokensResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Determines who issued each token's secrets, from a token list that includes the hashes. */
final class TokenOrigins {
    private final Map<String, StoredToken> tokens = new TreeMap<>();
    private final Map<String, SecretOrigin> origins = new HashMap<>();

    TokenOrigins(TokensResponse response) {
        response.tokens().forEach(token -> tokens.put(token.name(), token));
        Stream.ofNullable(response.origins())
                .flatMap(List::stream)
                .forEach(origin -> origins.put(origin.sha256(), origin));
    }

    Collection<StoredToken> tokens() {
        return tokens.values();
    }

    Optional<StoredToken> find(String name) {
        return Optional.ofNullable(tokens.get(name));
    }

    boolean isCertificateRevoked(String name) {
        return origins.containsKey(TokenSecretFormat.certificateHash(name)) && !tokens.containsKey(name);
    }

    /** Returns whether this cluster issued the secret to the named token, even if the secret is no longer valid. */
    boolean wasIssuedTo(String name, String sha256) {
        return origins.containsKey(sha256) && origins.get(sha256).token().equals(name);
    }

    /** Returns whether all of a secret's direct and indirect issuers are recorded. */
    boolean isTraced(SecretHash secret) {
        return origins.containsKey(secret.sha256())
                && origins.get(secret.sha256()).traced();
    }

    /** Returns a secret's issuers, nearest first. Where the records end, the tokens' creators are followed instead. */
    List<String> issuers(StoredToken token, SecretHash secret) {
        SecretOrigin origin = origins.get(secret.sha256());
        List<String> issuers = new ArrayList<>(origin == null ? List.of(token.createdBy()) : origin.issuedBy());
        StoredToken last = isTraced(secret) ? null : tokens.get(issuers.get(issuers.size() - 1));
        for (; last != null && !issuers.contains(last.createdBy()); last = tokens.get(last.createdBy())) {
            issuers.add(last.createdBy());
        }
        return issuers;
    }

    /** Returns the unexpired tokens with a valid secret that the named credential issued, directly or indirectly. */
    List<StoredToken> issuedBy(String name, long nowMillis) {
        return tokens().stream()
                .filter(token -> !token.hasExpired(nowMillis))
                .filter(token -> token.secrets().stream()
                        .filter(secret -> secret.untilMs() == null || secret.untilMs() > nowMillis)
                        .anyMatch(secret -> issuers(token, secret).contains(name)))
                .toList();
    }

    /** Returns the names of all current tokens, recently revoked tokens and issuers. */
    Set<String> names() {
        Set<String> names = new TreeSet<>(tokens.keySet());
        tokens().forEach(token -> names.add(token.createdBy()));
        for (SecretOrigin origin : origins.values()) {
            names.add(origin.token());
            names.addAll(origin.issuedBy());
        }
        return names;
    }
}
