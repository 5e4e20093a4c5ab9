package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.ctl.service.credentials.ScheduleTokenFiles;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Selects the tokens that an offboarding must revoke or rotate. */
record SuspectTokenFinder(OffboardingState state, TokenOrigins origins, long nowMillis) {
    /** Returns the suspect tokens, administrators first. */
    List<SuspectToken> all() {
        return origins.tokens().stream()
                .sorted(Comparator.comparing(token -> !token.grantsAdmin()))
                .flatMap(token -> check(token).stream())
                .toList();
    }

    Optional<SuspectToken> check(StoredToken token) {
        return suspicion(token, token.secrets().get(0))
                .map(reason -> new SuspectToken(token, action(token), reason))
                .or(() -> token.secrets().stream()
                        .skip(1)
                        .filter(previous -> !token.hasExpired(nowMillis))
                        .flatMap(previous -> suspicion(token, previous).stream())
                        .map(reason -> new SuspectToken(token, TokenAction.END_OVERLAP, reason))
                        .findFirst());
    }

    /** Returns whether the hash is that of a token's current secret, and the person does not know the secret. */
    boolean isSafe(String hash) {
        return origins.tokens().stream()
                .anyMatch(token -> token.secrets().get(0).sha256().equals(hash)
                        && suspicion(token, token.secrets().get(0)).isEmpty());
    }

    /** Admin tokens are revoked by default, because an overlap would let the person issue more tokens. */
    private TokenAction action(StoredToken token) {
        if (token.hasExpired(nowMillis)) {
            return TokenAction.REVOKE;
        }
        boolean revoked = token.grantsAdmin() || state.belongsToPerson(token.name());
        TokenAction action =
                state.decisions().getOrDefault(token.name(), revoked ? TokenAction.REVOKE : TokenAction.ROTATE);
        return action == TokenAction.ROTATE && token.usesCertificate() ? TokenAction.REPLACE_CERTIFICATE : action;
    }

    private Optional<String> suspicion(StoredToken token, SecretHash secret) {
        if (state.issued().contains(secret.sha256())) {
            return Optional.empty();
        }
        if (state.belongsToPerson(token.name())) {
            return Optional.of("personal token");
        }
        List<String> issuers = origins.issuers(token, secret);
        for (int i = 0; i < issuers.size(); i++) {
            String issuer = issuers.get(i);
            if (state.belongsToPerson(issuer) || state.decisions().containsKey(issuer)) {
                return Optional.of(
                        "issued by " + issuer + (i == 0 ? "" : " through " + String.join(", ", issuers.subList(0, i))));
            }
        }
        if (state.compromised().contains(secret.sha256())) {
            return Optional.of(ScheduleTokenFiles.isScheduleToken(token) ? "schedule token" : "selected by name");
        }
        if (!origins.isTraced(secret)) {
            return Optional.of("unknown origin");
        }
        return state.allTokens() ? Optional.of("--all-tokens") : Optional.empty();
    }
}
