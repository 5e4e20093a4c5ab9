package io.raftkv.node.expiry;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/**
 * Tests when keys and sessions expire, in simulated time. TTLs are measured by a replicated service clock, which
 * advances only while a leader is serving.
 */
final class ExpirySchedulerTest {
    private static final Caller ADMIN = Caller.TOLERATED;
    private static final Duration POLL_INTERVAL = Duration.ofNanos(ExpiryScheduler.CHECK_INTERVAL_NANOS);

    private final SteppedExpiry node = new SteppedExpiry();

    @Test
    void shouldExpireKeyPromptlyButNeverEarly() {
        node.pass(ofHours(1));
        put("a", new ExpiryPolicy.Ttl(30_000));

        node.pass(ofMillis(29_999));
        assertThat(has("a")).isTrue();
        node.pass(POLL_INTERVAL.multipliedBy(2));

        assertThat(has("a")).isFalse();
        assertThat(node.service.stats().expiredKeys()).isEqualTo(1);
    }

    @Test
    void shouldKeepTheRevisionHistoryWhenLargeKeysExpireTogether() {
        node.submit(new Command.EnableHistory(Long.MAX_VALUE, 1L << 30, 0)).join();
        long floor = node.state.header().revision();
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 20; i++) {
            Mutation put = new Mutation.Put(Bytes.utf8("k" + i), value, new ExpiryPolicy.Ttl(1000));
            node.submit(new Command.Write(KeyNamespace.DATA, List.of(), List.of(put)))
                    .join();
        }

        node.pass(ofSeconds(2));

        assertThat(node.state.header().keyCount()).isZero();
        assertThat(node.expiryState.revisions().record().orElseThrow().floor()).isEqualTo(floor);
    }

    @Test
    void shouldNotExpireOverwrittenKey() {
        put("permanent", new ExpiryPolicy.Ttl(1000));
        put("longer", new ExpiryPolicy.Ttl(1000));
        put("permanent", null);
        put("longer", new ExpiryPolicy.Ttl(60_000));

        node.pass(ofSeconds(59));

        assertThat(List.of(has("permanent"), has("longer"))).containsOnly(true);
    }

    @Test
    void shouldExpireShortTtlWrittenAfterLongTtl() {
        put("long", new ExpiryPolicy.Ttl(ofDays(1).toMillis()));
        node.pass(ofSeconds(25));
        put("short", new ExpiryPolicy.Ttl(1000));

        node.pass(ofSeconds(2));

        assertThat(List.of(has("long"), has("short"))).containsExactly(true, false);
    }

    @Test
    void shouldNotCountTheTimeWithoutALeader() {
        put("a", new ExpiryPolicy.Ttl(60_000));
        node.pass(ofSeconds(45));

        node.electAfter(ofDays(1));

        node.pass(ofSeconds(14));
        assertThat(has("a")).isTrue();
        node.pass(ofMillis(1000 + ExpiryScheduler.TICK_MILLIS));
        assertThat(has("a")).as("at most one tick was lost").isFalse();
    }

    @Test
    void shouldNotExpireSessionsWhileLeaderIsHungIsolatedOrDrained() {
        long id = openSession(10);

        node.hang(ofMinutes(5));
        node.pass(ofSeconds(1));
        node.majority = false;
        node.pass(ofMinutes(5));
        node.majority = true;
        node.pass(ofSeconds(1));
        node.refusal = Optional.of(new ApiException(ErrorCode.DRAINING, "drained"));
        node.pass(ofMinutes(5));
        node.refusal = Optional.empty();
        node.pass(ofSeconds(1));

        assertThat(tryRenew(id)).isTrue();
    }

    @Test
    void shouldResetSessionTtlsOnLeaderChange() {
        long id = openSession(10);
        put("a", new ExpiryPolicy.Session(id));
        node.pass(ofMinutes(1).dividedBy(7));
        assertThat(tryRenew(id)).isTrue();

        node.electAfter(ofMillis(100));

        node.pass(ofMillis(9_900));
        assertThat(has("a")).isTrue();
        node.pass(ofSeconds(1));
        assertThat(has("a")).isFalse();
        assertThat(tryRenew(id)).isFalse();
    }

    @Test
    void shouldNotConfirmRenewalWithoutQuorum() {
        long id = openSession(10);
        node.majority = false;

        assertThatThrownBy(() -> node.service.renew(ADMIN, id).join()).hasMessageContaining("no majority");
    }

    @Test
    void shouldNotConfirmRenewalWhileExpiryMayBeInTheLog() {
        long id = openSession(1);
        node.losesProposals = true;
        node.pass(ofSeconds(2));

        assertThatThrownBy(() -> node.service.renew(ADMIN, id).join()).hasMessageEndingWith("lost");

        node.losesProposals = false;
        node.electAfter(Duration.ZERO);
        assertThat(tryRenew(id)).as("the expiry was never committed").isTrue();
    }

    @Test
    void shouldWriteNoEntriesForRenewalsOrWhileNothingCanExpire() {
        put("a", new ExpiryPolicy.Ttl(1000));
        node.pass(ofSeconds(15));
        assertThat(node.expiryState.needsExpiryChecks()).isFalse();
        long id = openSession(3);
        int entries = node.log.size();

        for (int i = 0; i < 100; i++) {
            node.pass(ofSeconds(1));
            assertThat(tryRenew(id)).isTrue();
        }

        assertThat(node.log).hasSize(entries);
    }

    @Test
    void shouldExpireKeysInBatchesWithoutStarvingSessions() {
        List<Mutation> many = IntStream.range(0, 5500)
                .<Mutation>mapToObj(i -> new Mutation.Put(Bytes.utf8("k" + i), Bytes.EMPTY, new ExpiryPolicy.Ttl(1000)))
                .toList();
        node.submit(new Command.Write(KeyNamespace.DATA, List.of(), many)).join();
        openSession(1);

        node.pass(ofSeconds(2));

        assertThat(node.state.header().keyCount()).isZero();
        // Skips the entries that wrote the keys and opened the session.
        List<Command> ends =
                node.log.stream().skip(2).map(group -> group.commands().get(0)).toList();
        assertThat(ends.get(0)).isInstanceOf(Command.EndSession.class);
        assertThat(ends.subList(1, ends.size()))
                .extracting(command -> ((Command.Expire) command).keys().size())
                .containsExactly(1000, 1000, 1000, 1000, 1000, 500);
    }

    @Test
    void shouldRemoveAllKeysOfALargeSessionWhetherItIsClosedOrExpires() {
        long closed = openSession(60);
        long expiring = openSession(1);
        for (long id : List.of(closed, expiring)) {
            List<Mutation> many = IntStream.range(0, 2500)
                    .<Mutation>mapToObj(
                            i -> new Mutation.Put(Bytes.utf8(id + "/" + i), Bytes.EMPTY, new ExpiryPolicy.Session(id)))
                    .toList();
            node.submit(new Command.Write(KeyNamespace.DATA, List.of(), many)).join();
        }

        node.service.close(ADMIN, closed).join();
        assertThat(node.state.header().keyCount()).isEqualTo(2500);
        node.pass(ofSeconds(2));

        assertThat(node.state.header().keyCount()).isZero();
        assertThat(node.service.stats())
                .extracting("sessions", "closed", "expired")
                .containsExactly(0L, 1L, 1L);
    }

    @Test
    void shouldReportUnknownOutcomeIfClosingALargeSessionStopsPartway() {
        long id = openSession(60);
        List<Mutation> many = IntStream.range(0, 2500)
                .<Mutation>mapToObj(
                        i -> new Mutation.Put(Bytes.utf8("k" + i), Bytes.EMPTY, new ExpiryPolicy.Session(id)))
                .toList();
        node.submit(new Command.Write(KeyNamespace.DATA, List.of(), many)).join();
        node.logSizeMax = node.log.size() + 1;

        assertThatThrownBy(node.service.close(ADMIN, id)::join)
                .cause()
                .extracting("code")
                .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);

        node.logSizeMax = Integer.MAX_VALUE;
        node.electAfter(ofSeconds(1));
        node.pass(ofSeconds(2));
        assertThat(node.state.header().keyCount()).isZero();
    }

    /** Compares each expiry with the elapsed simulated time, which the service clock must never run ahead of. */
    @RepeatedTest(20)
    void shouldNeverExpireEarlyUnderLeaderFaults() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        Map<String, Long> promisedUntil = new HashMap<>();
        Map<Long, Integer> sessions = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            int seconds = 1 + random.nextInt(20);
            Duration duration = ofMillis(random.nextInt(3000));
            switch (random.nextInt(8)) {
                case 0 -> {
                    put("key" + step, new ExpiryPolicy.Ttl(seconds * 1000L));
                    promisedUntil.put(
                            "key" + step, node.nanos + ofSeconds(seconds).toNanos());
                }
                case 1 -> {
                    long id = openSession(seconds);
                    put("of" + id, new ExpiryPolicy.Session(id));
                    sessions.put(id, seconds);
                    promisedUntil.put("of" + id, node.nanos + ofSeconds(seconds).toNanos());
                }
                case 2 ->
                    sessions.forEach((id, ttl) -> {
                        if (random.nextBoolean() && tryRenew(id)) {
                            promisedUntil.put(
                                    "of" + id, node.nanos + ofSeconds(ttl).toNanos());
                        }
                    });
                case 3 -> node.hang(duration);
                case 4 -> node.electAfter(duration.dividedBy(10));
                default -> node.pass(duration);
            }
            promisedUntil.forEach((key, until) -> assertThat(has(key) || node.nanos >= until)
                    .as("%s lives, seed %d", key, seed)
                    .isTrue());
        }
        node.pass(ofSeconds(22));
        assertThat(node.state.header().keyCount()).as("seed %d", seed).isZero();
    }

    private void put(String key, ExpiryPolicy expiryPolicy) {
        Mutation put = new Mutation.Put(Bytes.utf8(key), Bytes.EMPTY, expiryPolicy);
        node.submit(new Command.Write(KeyNamespace.DATA, List.of(), List.of(put)))
                .join();
    }

    private boolean has(String key) {
        return node.state.get(KeyNamespace.DATA, Bytes.utf8(key)) != null;
    }

    /** Opens a session with a TTL in seconds, and returns its ID. */
    private long openSession(int seconds) {
        return node.service.open(ADMIN, ofSeconds(seconds), "").join().id();
    }

    private boolean tryRenew(long id) {
        return node.service
                .renew(ADMIN, id)
                .handle((session, failure) -> {
                    assertThat(failure == null || ((ApiException) failure.getCause()).code() == ErrorCode.SESSION_LOST)
                            .isTrue();
                    return failure == null;
                })
                .join();
    }
}
