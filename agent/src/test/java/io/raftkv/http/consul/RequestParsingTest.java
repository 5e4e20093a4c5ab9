package io.raftkv.http.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.limit.Client;
import io.raftkv.limit.WorkingMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the parsers for durations, sessions and transactions with generated input. */
@Tag("seeded")
final class RequestParsingTest {
    private static final List<String> FRAGMENTS = List.of(
            "",
            "null",
            "true",
            "-1",
            "1e999",
            "0.5",
            "18446744073709551616",
            "[]",
            "{}",
            "[null]",
            "\"\"",
            "\"-1s\"",
            "\"9999999999h\"",
            "\"\\ud800\"",
            "\"//\"",
            "\"",
            ",",
            ".",
            "\0",
            "µs");
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[0-9]+|.");
    private static final SessionUuids UUIDS = new SessionUuids(() -> new UUID(1, 2) + "/1");

    @Test
    void shouldParseGeneratedDurations() {
        Campaign.of("Go durations", 500, 100_000).forEachSeed(seed -> {
            int[] parts = new SplittableRandom(seed).ints(7, 0, 1000).toArray();
            String text = String.format(
                    Locale.ROOT,
                    "%dh%dm%d.%03ds%dms%dus%dns",
                    Arrays.stream(parts).boxed().toArray());
            Duration expected = Duration.ofHours(parts[0])
                    .plusMinutes(parts[1])
                    .plusSeconds(parts[2])
                    .plusMillis((long) parts[3] + parts[4])
                    .plusNanos(parts[5] * 1000L + parts[6]);
            assertThat(GoDuration.parse("wait", text)).isEqualTo(expected);
            assertThat(GoDuration.parse("wait", "-" + text)).isEqualTo(expected.negated());
        });
        assertThat(GoDuration.parse("wait", "1.877206802368164s")).hasNanos(1_877_206_802);
    }

    @Test
    void shouldRejectMalformedDurations() {
        for (String text : List.of("", "-", "5", "s", ".s", "1s2", "1 s", "1d", "1e3s", "--1s", "2562048h")) {
            assertThatThrownBy(() -> GoDuration.parse("wait", text), text).hasMessageStartingWith("wait must be");
        }
    }

    /** As in Consul, a session expires after twice its requested TTL. */
    @Test
    void shouldDoubleSessionTtl() {
        assertThat(session("{\"TTL\":\"15s\"}").ttl()).hasSeconds(30);
    }

    @Test
    void shouldAcceptOrCleanlyRejectMutatedDurations() {
        fuzz("mutated durations", "1h2m3.5s", text -> GoDuration.parse("wait", text));
    }

    @Test
    void shouldAcceptOrCleanlyRejectMutatedSessions() {
        fuzz(
                "mutated sessions",
                "{'Name':'n','Node':'a','TTL':'15s','LockDelay':5,'Behavior':'delete','Checks':['serfHealth']}",
                text -> assertThat(session(text).options().lockDelayNanos()).isNotNegative());
    }

    @Test
    void shouldAcceptOrCleanlyRejectMutatedTransactions() {
        TransactionParser parser = new TransactionParser(UUIDS, 16);
        fuzz(
                "mutated transactions",
                "[{'KV':{'Verb':'lock','Key':'k','Value':'dg==','Flags':1,'Index':2,'Session':'" + UUIDS.format(3)
                        + "'}}]",
                text -> assertThat(parser.parse(
                                ConsulJson.parse(text.getBytes(UTF_8), WorkingMemory.unlimited(Client.UNKNOWN))))
                        .allSatisfy(step ->
                                assertThat(step.key().toUtf8()).isNotEmpty().doesNotContain("//", "?")));
    }

    private static SessionCreateRequest session(String body) {
        return SessionCreateRequest.parse(
                ConsulJson.parse(body.getBytes(UTF_8), WorkingMemory.unlimited(Client.UNKNOWN)), "a", "a"::equals);
    }

    /** Replaces one or two tokens of a valid input. Any exception other than a client error fails the test. */
    private static void fuzz(String name, String valid, Consumer<String> parser) {
        List<String> tokens = TOKEN.matcher(valid.replace('\'', '"'))
                .results()
                .map(MatchResult::group)
                .toList();
        parser.accept(String.join("", tokens));
        Campaign.of(name, 4000, 1_000_000).forEachSeed(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> mutated = new ArrayList<>(tokens);
            for (int left = random.nextInt(1, 3); left > 0; left--) {
                mutated.set(random.nextInt(tokens.size()), FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
            }
            try {
                parser.accept(String.join("", mutated));
            } catch (ApiException rejected) {
                if (!rejected.getMessage().startsWith("Invalid Session TTL")) {
                    assertThat(rejected.code()).isIn(ErrorCode.BAD_REQUEST, ErrorCode.TOO_LARGE);
                }
            }
        });
    }
}
