package io.raftkv.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.auth0.jwt.algorithms.Algorithm;
import io.raftkv.campaign.Fuzzer;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes the parts of a JWT, which is signed afterward so that its claims are read. */
@Tag("seeded")
final class JwtFuzzTest {
    private static final String SECRET = "s".repeat(32);
    private static final String HEADER = "{\"alg\":\"HS256\",\"typ\":\"JWT\"}";
    private static final String CLAIMS = """
            {"sub":"ci","role":"write","prefix":"app/","aud":["raftkv"],"iat":1,"nbf":1,"exp":99999999999}""";

    private final JwtCodec codec = new JwtCodec(List.of(SECRET), Optional.of("raftkv"), Clock.systemUTC());

    @Test
    void shouldAcceptOrRejectHeaders() throws Exception {
        Fuzzer.of("JWT headers", 300, HEADER)
                .runText(AuthException.class, header -> codec.verify(sign(header, CLAIMS)));
    }

    @Test
    void shouldAcceptOrRejectClaims() throws Exception {
        Fuzzer.of("JWT claims", 1000, CLAIMS)
                .runText(AuthException.class, claims -> codec.verify(sign(HEADER, claims)));
    }

    private static String sign(String header, String claims) {
        String signed = base64(header.getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
        return signed + "." + base64(Algorithm.HMAC256(SECRET).sign(signed.getBytes(UTF_8)));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
