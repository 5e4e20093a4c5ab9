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
 * Signs and verifies JSON Web Tokens (RFC 7519) with HS256. The algorithm is fixed and never taken from the token (RFC
 * 8725, section 3.1). Thread-safe.
 */
public final class JwtCodec {
    /** A shorter secret could be brute-forced from a single token (RFC 7518, section 3.2). */
    private static final int SECRET_BYTES_MIN = 32;

    /** Longer tokens are rejected without decoding. RaftKV's own tokens are about 200 bytes. */
    private static final int TOKEN_CHARS_MAX = 4096;

    /**
     * The maximum time by which the issuer's clock may be ahead of this node's (RFC 7519, section 4.1.5). Expiry gets
     * no leeway, because a client that renews on time does not need it.
     */
    private static final long CLOCK_SKEW_SECONDS_MAX = 60;

    private static final int CACHE_ENTRIES_MAX = 10_000;
    private static final String ROLE = "role";

    private final List<Algorithm> algorithms;
    private final List<JWTVerifier> verifiers;
    private final Optional<String> audience;
    private final Clock clock;
    /**
     * Verified tokens, keyed by hash. Verification is slower than serving a read, and clients reuse a token for months.
     */
    private final Cache<String, VerifiedJwt> verified = Caffeine.newBuilder()
            .maximumSize(CACHE_ENTRIES_MAX)
            .executor(Runnable::run)
            .build();

    /**
     * Creates a signer and verifier.
     *
     * @param secrets the accepted secrets, each at least 32 bytes long; the first is used for signing
     * @param audience the required {@code aud} claim; if empty, the claim is ignored
     * @throws IllegalArgumentException if a secret is too short
     */
    public JwtCodec(List<String> secrets, Optional<String> audience, Clock clock) {
        this.audience = audience;
        this.clock = clock;
        this.algorithms = secrets.stream().map(JwtCodec::algorithm).toList();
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

    /** Issues a token that is signed with the first secret and is valid for the given duration. */
    public String sign(String subject, Role role, Duration ttl) {
        Instant now = clock.instant();
        JWTCreator.Builder token = JWT.create()
                .withSubject(subject)
                .withClaim(ROLE, role.label())
                .withIssuedAt(now)
                .withExpiresAt(now.plus(ttl));
        audience.ifPresent(token::withAudience);
        return token.sign(algorithms.get(0));
    }

    /** Returns whether the credential has the three parts of a JWT and is not in the verification cache. */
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
                // Apart from the expiry, iat and nbf are the only claims whose values the verifier checks.
                throw new AuthException(
                        AuthFailureReason.BAD_TOKEN,
                        "the token is not valid yet: its iat or nbf is more than " + CLOCK_SKEW_SECONDS_MAX
                                + " s ahead of this node's clock; check both clocks");
            } catch (JWTVerificationException
                    | IllegalArgumentException
                    | DateTimeException
                    | NullPointerException malformed) {
                // The library throws a NullPointerException if the header or the claims are JSON's null.
                break;
            }
        }
        throw AuthException.invalidToken();
    }

    /** Converts to epoch milliseconds, clamping far-future times that would overflow. */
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
                    AuthFailureReason.BAD_TOKEN,
                    "the token is not for this cluster: its aud claim must be " + audience.get());
        }
        String subject = decoded.getSubject();
        if (subject == null || subject.isBlank()) {
            throw new AuthException(AuthFailureReason.BAD_TOKEN, "the token has no subject (sub claim)");
        }
        Role role = Role.ofJwt(decoded.getClaim(ROLE).asString())
                .orElseThrow(() -> new AuthException(
                        AuthFailureReason.FORBIDDEN, "the token's role claim must be admin, write or read"));
        return new Caller(
                subject, CallerKind.JWT, List.of(Grant.of(role)), millis(decoded.getExpiresAtAsInstant()), superseded);
    }
}
