package io.raftkv.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.Role;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JwtCodecTest {
    private static final String OLD = Tokens.SECRET;
    private static final String NEW = "another secret that has enough bytes in it";
    private static final String ANN = "ann";
    private static final Duration HOUR = Duration.ofHours(1);

    private static JwtCodec codec(String... secrets) {
        return new JwtCodec(List.of(secrets), Optional.empty(), Tokens.CLOCK);
    }

    @Test
    void shouldAcceptBothSecretsDuringRotationAndSignWithTheFirst() throws AuthException {
        JwtCodec rotating = codec(NEW, OLD);

        assertThat(rotating.verify(codec(OLD).sign(ANN, Role.WRITE, HOUR))
                        .caller()
                        .name())
                .isEqualTo(ANN);
        assertThat(codec(NEW)
                        .verify(rotating.sign(ANN, Role.WRITE, HOUR))
                        .caller()
                        .name())
                .isEqualTo(ANN);
        assertThat(rotating.verify(codec(OLD).sign(ANN, Role.WRITE, HOUR))
                        .caller()
                        .superseded())
                .isTrue();
        assertThat(rotating.verify(rotating.sign(ANN, Role.WRITE, HOUR))
                        .caller()
                        .superseded())
                .isFalse();
        assertThatThrownBy(() -> codec(OLD).verify(rotating.sign(ANN, Role.WRITE, HOUR)))
                .hasMessage("the token is not valid");
    }

    @Test
    void shouldExpireCachedTokenOnTime() throws AuthException {
        AtomicReference<Instant> now = new AtomicReference<>(Tokens.CLOCK.instant());
        Clock clock = ((InstantSource) now::get).withZone(ZoneOffset.UTC);
        JwtCodec jwts = new JwtCodec(List.of(OLD), Optional.empty(), clock);
        String token = jwts.sign(ANN, Role.WRITE, HOUR);
        assertThat(jwts.verify(token).caller().name()).isEqualTo(ANN);

        now.set(Tokens.CLOCK.instant().plus(HOUR).minusMillis(1));
        assertThat(jwts.verify(token).caller().name()).isEqualTo(ANN);

        now.set(Tokens.CLOCK.instant().plus(HOUR));
        assertThatThrownBy(() -> jwts.verify(token)).hasMessage("the token has expired");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ",\"aud\":\"prod\" | true",
                ",\"aud\":[\"wiki\",\"prod\"] | true",
                ",\"aud\":\"wiki\" | false",
                ",\"aud\":[] | false",
                "'' | false"
            })
    void shouldRequireMatchingAudienceIfConfigured(String claim, boolean accepted) throws AuthException {
        String claims = "{\"sub\":\"ann\",\"role\":\"write\",\"exp\":" + Tokens.FUTURE + claim + "}";
        String token = Tokens.signed("{\"alg\":\"HS256\"}", claims, OLD);
        JwtCodec prod = new JwtCodec(List.of(OLD), Optional.of("prod"), Tokens.CLOCK);

        if (accepted) {
            assertThat(prod.verify(token).caller().name()).isEqualTo(ANN);
        } else {
            assertThatThrownBy(() -> prod.verify(token)).hasMessageContaining("aud claim must be prod");
        }
        assertThat(codec(OLD).verify(token).caller().name())
                .as("without an audience")
                .isEqualTo(ANN);
        assertThat(prod.verify(prod.sign(ANN, Role.WRITE, HOUR)).caller().name())
                .isEqualTo(ANN);
    }

    @Test
    void shouldRejectShortSecret() {
        assertThat(codec("x".repeat(32)).sign(ANN, Role.READ, HOUR)).isNotEmpty();
        assertThatThrownBy(() -> codec("x".repeat(31)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("32");
    }
}
