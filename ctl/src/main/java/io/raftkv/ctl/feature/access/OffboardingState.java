package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.ctl.service.credentials.ScheduleTokenFiles;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Identifies the secrets that were in use when an offboarding began. Each run compares them with the current secrets to
 * find the remaining work. The collections are mutable and contain no secrets.
 *
 * @param names the person's user or token names
 * @param allTokens whether every token is suspect, regardless of its recorded origin
 * @param jwtSecretNumber the highest sequence number of a compromised JWT secret
 * @param decisions the operator's choices, by token name
 * @param compromised token hashes, CA fingerprints and backup key IDs
 * @param issued the hashes of the token secrets that this offboarding issued
 * @param repositories the names of the repositories whose key IDs are in {@code compromised}
 */
record OffboardingState(
        String clusterId,
        Set<String> names,
        boolean allTokens,
        int jwtSecretNumber,
        Map<String, TokenAction> decisions,
        Set<String> compromised,
        Set<String> issued,
        Set<String> repositories) {

    OffboardingState {
        Objects.requireNonNull(clusterId, "cluster_id");
        names = new TreeSet<>(names);
        decisions = new TreeMap<>(decisions);
        compromised = new TreeSet<>(compromised);
        issued = new TreeSet<>(issued);
        repositories = new TreeSet<>(repositories);
    }

    /** Starts an offboarding. Schedule tokens are compromised, because every administrator can read their files. */
    static OffboardingState begin(
            String clusterId, int jwtSecretNumber, Set<String> caFingerprints, TokenOrigins tokens) {
        OffboardingState state = new OffboardingState(
                clusterId, Set.of(), false, jwtSecretNumber, Map.of(), caFingerprints, Set.of(), Set.of());
        tokens.tokens().stream()
                .filter(ScheduleTokenFiles::isScheduleToken)
                .forEach(token -> state.compromised.addAll(hashes(token)));
        return state;
    }

    OffboardingState withAllTokens() {
        return new OffboardingState(
                clusterId, names, true, jwtSecretNumber, decisions, compromised, issued, repositories);
    }

    /** Records a choice for a token. Repeating the choice does not mark the replacement secret as compromised. */
    void decide(StoredToken token, TokenAction action) {
        if (decisions.put(token.name(), action) != action) {
            compromised.addAll(hashes(token));
            if (action == TokenAction.REVOKE) {
                hashes(token).forEach(issued::remove);
            }
        }
    }

    boolean belongsToPerson(String credential) {
        return names.stream().anyMatch(name -> matches(name, credential));
    }

    /** Returns whether a credential is called {@code name} or {@code name@HOST}, ignoring case. */
    static boolean matches(String name, String credential) {
        return (credential + "@").toLowerCase(Locale.ROOT).startsWith(name.toLowerCase(Locale.ROOT) + "@");
    }

    private static List<String> hashes(StoredToken token) {
        return token.secrets().stream().map(SecretHash::sha256).toList();
    }
}
