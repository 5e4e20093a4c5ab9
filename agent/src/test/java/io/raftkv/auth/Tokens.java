package io.raftkv.auth;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Builds JSON Web Tokens without a library, so that tests can also create malformed ones. */
public final class Tokens {
    public static final String SECRET = "0123456789abcdef0123456789abcdef-test";
    public static final Clock CLOCK = Clock.fixed(Instant.ofEpochSecond(1_800_000_000L), ZoneOffset.UTC);
    static final long FUTURE = 1_800_003_600L;

    private Tokens() {}

    /** Returns an authenticator that accepts this class's valid JWTs and the given cluster tokens. */
    public static Authenticator authenticator(String... clusterTokens) {
        return authenticator(TokenLookup.NONE, clusterTokens);
    }

    public static Authenticator authenticator(TokenLookup stored, String... clusterTokens) {
        return Authenticator.create(
                new JwtCodec(List.of(SECRET), Optional.empty(), CLOCK), List.of(clusterTokens), stored, CLOCK);
    }

    /** Returns a JWT for the subject "ann" that is valid according to {@link #CLOCK}. */
    public static String of(String role) {
        return until(role, FUTURE);
    }

    /** Returns a JWT that expires at the given Unix time, for agents that use the real clock. */
    public static String until(String role, long expires) {
        return signed("{\"alg\":\"HS256\",\"typ\":\"JWT\"}", claims(role, expires), SECRET);
    }

    /** Returns a JWT with the write role. Each additional claim in {@code more} must start with a comma. */
    public static String ofWriter(String subject, String more, long expires) {
        String claims = "{\"sub\":\"" + subject + "\",\"role\":\"write\",\"exp\":" + expires + more + "}";
        return signed("{\"alg\":\"HS256\"}", claims, SECRET);
    }

    static String claims(String role, long expires) {
        return "{\"sub\":\"ann\",\"role\":\"" + role + "\",\"exp\":" + expires + "}";
    }

    public static String signed(String header, String claims, String secret) {
        return signed(header, claims, secret, "HmacSHA256");
    }

    static String signed(String header, String claims, String secret, String algorithm) {
        String content =
                encode(header.getBytes(StandardCharsets.UTF_8)) + "." + encode(claims.getBytes(StandardCharsets.UTF_8));
        return content + "." + encode(mac(content, secret, algorithm));
    }

    static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    public static byte[] mac(String content, String secret, String algorithm) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), algorithm));
            return mac.doFinal(content.getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
