package io.raftkv.auth;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTCreator;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.RegisteredClaims;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.IncorrectClaimException;
import com.auth0.jwt.exceptions.JWTVerificationException;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import com.auth0.jwt.exceptions.TokenExpiredException;
import com.auth0.jwt.interfaces.DecodedJWT;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Signs and checks JSON Web Tokens (RFC 7519) with HS256. The algorithm is the one configured here, never the one that the
 * token asks for (RFC 8725, section 3.1). Safe for any thread.
 */
public final class Jwts {
    /** Shorter secrets could be guessed from one token (RFC 7518, section 3.2). */
    private static final int SECRET_BYTES_MIN = 32;

    /** Longer tokens are not worth decoding; ours have some two hundred bytes. */
    private static final int TOKEN_CHARS_MAX = 4096;

    /**
     * How far the clock of the token's issuer may be ahead of this node's (RFC 7519, section 4.1.5). It does not prolong a
     * token: who renews it in time never meets its end.
     */
    private static final long CLOCK_SKEW_SECONDS_MAX = 60;

    private static final int CACHE_ENTRIES_MAX = 10_000;
    private static final String ROLE = "role";

    private final List<Algorithm> algorithms;
    private final List<JWTVerifier> verifiers;
    private final Optional<String> audience;
    private final Clock clock;
    /** By the hash of the token. To verify one takes longer than to serve a read, and clients send the same for months. */
    private final Cache<String, VerifiedJwt> verified = Caffeine.newBuilder()
            .maximumSize(CACHE_ENTRIES_MAX)
            .executor(Runnable::run)
            .build();

    /**
     * @param secrets of at least 32 bytes: the first one signs, and all are accepted
     * @param audience what the claim {@code aud} has to name; without one, the claim is ignored
     * @throws IllegalArgumentException if a secret is too short
     */
    public Jwts(List<String> secrets, Optional<String> audience, Clock clock) {
        this.audience = audience;
        this.clock = clock;
        this.algorithms = secrets.stream().map(Jwts::algorithm).toList();
        this.verifiers = algorithms.stream().map(this::verifier).toList();
    }

    private static Algorithm algorithm(String secret) {
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        if (bytes.length < SECRET_BYTES_MIN) {
            throw new IllegalArgumentException("auth.jwt_secret has " + bytes.length + " bytes, but needs at least "
                    + SECRET_BYTES_MIN + "; generate one with openssl rand -base64 48");
        }
        return Algorithm.HMAC256(bytes);
    }

    private JWTVerifier verifier(Algorithm algorithm) {
        JWTVerifier.BaseVerification verification = (JWTVerifier.BaseVerification) JWT.require(algorithm)
                .withClaimPresence(RegisteredClaims.EXPIRES_AT)
                .withClaimPresence(RegisteredClaims.SUBJECT)
                .acceptIssuedAt(CLOCK_SKEW_SECONDS_MAX)
                .acceptNotBefore(CLOCK_SKEW_SECONDS_MAX);
        return verification.build(clock);
    }

    /** A token that every node with the first secret takes, from now on for this long. */
    public String sign(String subject, Role role, Duration ttl) {
        JWTCreator.Builder token = JWT.create()
                .withSubject(subject)
                .withClaim(ROLE, role.label())
                .withIssuedAt(clock.instant())
                .withExpiresAt(clock.instant().plus(ttl));
        audience.ifPresent(token::withAudience);
        return token.sign(algorithms.get(0));
    }

    /** Whether it has the shape of a token, three parts, and is not among those that were verified. */
    boolean isUncached(String credential) {
        return hasThreeParts(credential) && verified.getIfPresent(hash(credential)) == null;
    }

    private static boolean hasThreeParts(String credential) {
        int first = credential.indexOf('.');
        return first > 0 && credential.indexOf('.', first + 1) > first;
    }

    private static String hash(String token) {
        return Sha256.of(token.getBytes(StandardCharsets.UTF_8));
    }

    VerifiedJwt verify(String token) throws AuthException {
        if (token.length() > TOKEN_CHARS_MAX || !hasThreeParts(token)) {
            throw AuthException.invalidToken();
        }
        String hash = hash(token);
        VerifiedJwt cached = verified.getIfPresent(hash);
        if (cached == null || clock.millis() >= cached.caller().expiresMillis()) {
            cached = verifyUncached(token);
            verified.put(hash, cached);
        }
        return cached;
    }

    private VerifiedJwt verifyUncached(String token) throws AuthException {
        for (int secret = 0; secret < verifiers.size(); secret++) {
            try {
                DecodedJWT decoded = verifiers.get(secret).verify(token);
                Instant issued = decoded.getIssuedAtAsInstant();
                return new VerifiedJwt(toCaller(decoded, secret > 0), issued == null ? 0 : millis(issued));
            } catch (SignatureVerificationException wrongSecret) {
                continue;
            } catch (TokenExpiredException e) {
                throw AuthException.expired();
            } catch (IncorrectClaimException e) {
                // Only these two are compared with anything but the end.
                throw new AuthException(
                        AuthFailure.BAD_TOKEN,
                        "the token is not valid yet: its iat or nbf is more than " + CLOCK_SKEW_SECONDS_MAX
                                + " s ahead of this node's clock; check both clocks");
            } catch (JWTVerificationException | IllegalArgumentException | DateTimeException malformed) {
                break;
            }
        }
        throw AuthException.invalidToken();
    }

    /** Some tokens end in a year that milliseconds cannot count to. */
    private static long millis(Instant time) {
        return Math.min(Math.max(0, time.getEpochSecond()), Long.MAX_VALUE / 1000) * 1000;
    }

    private Caller toCaller(DecodedJWT decoded, boolean superseded) throws AuthException {
        if (decoded.getExpiresAtAsInstant() == null) {
            throw AuthException.invalidToken();
        }
        List<String> audiences = Optional.ofNullable(decoded.getAudience()).orElse(List.of());
        if (audience.isPresent() && !audiences.contains(audience.get())) {
            throw new AuthException(
                    AuthFailure.BAD_TOKEN,
                    "the token is not for this cluster: its aud claim must be " + audience.get());
        }
        String subject = decoded.getSubject();
        if (subject == null || subject.isBlank()) {
            throw new AuthException(AuthFailure.BAD_TOKEN, "the token has no subject (sub claim)");
        }
        Role role = Role.ofJwt(decoded.getClaim(ROLE).asString())
                .orElseThrow(() -> new AuthException(
                        AuthFailure.FORBIDDEN, "the token's role claim must be admin, write or read"));
        return new Caller(
                subject, CallerKind.JWT, List.of(Grant.of(role)), millis(decoded.getExpiresAtAsInstant()), superseded);
    }
}
