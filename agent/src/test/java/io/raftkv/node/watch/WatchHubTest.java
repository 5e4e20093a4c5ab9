package io.raftkv.node.watch;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.node.watch.SteppedWatches.Receiver;
import io.raftkv.statemachine.KeyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which responses watchers receive, and when, in simulated time. A bookmark is the revision up to which a watch
 * is complete, and a reset replaces the client's state with all current keys. A stream's first response is a bookmark,
 * which a ReadIndex round must confirm.
 */
@Tag("seeded")
final class WatchHubTest {
    private static final ApiException NO_LEADER = new ApiException(ErrorCode.NO_LEADER, "none");

    private final SteppedWatches node = new SteppedWatches();

    @Test
    void shouldDeliverSameChangesAsLogScan() {
        Campaign.of("watchers against a scan", 10, 1000).forEachSeed(seed -> new Trial(seed).run());
    }

    @Test
    void shouldServeNoPurgedChangeButKeepWatchersThatAreUpToDate() {
        Receiver idle = node.stream("idle");
        Receiver following = node.stream("secret");
        node.put("other", 5000);
        long before = node.revision();
        node.put("secret", 10);

        node.watchHub.onPurged(node.revision());

        // An eviction of older changes must not make the purged ones available again.
        for (int i = 0; i < WatchBuffer.MIN_BYTES / 1000; i++) {
            Receiver late =
                    node.open(KeyRange.only(Bytes.utf8("secret")), Optional.of(before), false, Optional.empty());
            node.put("other", 1000);
            assertThat(late.keys()).isEmpty();
            assertThat(late.watchTermination.code()).isEqualTo(ErrorCode.COMPACTED);
        }
        node.put("idle", 1);
        node.put("secret", 1);
        assertThat(idle.keys()).containsExactly("idle");
        assertThat(following.keys()).containsExactly("secret", "secret");
    }

    /** Interleaves writes, snapshots and new epochs with watchers on random ranges that connect, stall and resume. */
    private static final class Trial {
        private final SteppedWatches node = new SteppedWatches();
        private final Random random;
        private final List<Watched> all = new ArrayList<>();
        /** The revisions that are not the last of their command, and therefore must never be bookmarks. */
        private final Set<Long> midCommandRevisions = new HashSet<>();

        private record Watched(Receiver client, KeyRange range, long after, boolean initial) {}

        Trial(long seed) {
            random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < 1500; step++) {
                step();
            }
            all.forEach(watched -> watched.client().resume());
            node.pass(ofSeconds(16));
            all.forEach(this::verify);
            assertThat(all).anyMatch(watched -> watched.client().watchTermination != null);
            assertThat(all.stream()
                            .flatMap(watched ->
                                    watched.client().responses.stream().skip(1)))
                    .anyMatch(WatchResponse::reset);
        }

        private void step() {
            int kind = random.nextInt(1000);
            if (kind < 400) {
                write(false);
            } else if (kind < 402) {
                write(true);
            } else if (kind < 404) {
                node.apply(new Command.OpenEpoch(node.state.header().epoch() + 1));
            } else if (kind < 430) {
                node.apply(new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(new Mutation.Put(key(), key()))));
            } else if (kind < 490) {
                open();
            } else if (kind < 650 && !all.isEmpty()) {
                Receiver client = all.get(random.nextInt(all.size())).client();
                client.resume();
                client.stalled = random.nextInt(3) == 0;
            } else {
                node.watchHub.runOnce();
            }
        }

        private void write(boolean asSnapshot) {
            List<Mutation> mutations = new ArrayList<>();
            for (int i = random.nextInt(10) == 0 ? random.nextInt(30) : 0; i >= 0; i--) {
                Bytes value = Bytes.wrap(new byte[random.nextInt(4) == 0 ? random.nextInt(40_000) : 10]);
                mutations.add(random.nextInt(4) == 0 ? new Mutation.Delete(key()) : new Mutation.Put(key(), value));
            }
            List<Condition> conditions = random.nextInt(5) == 0 ? List.of(new Condition.Exists(key())) : List.of();
            Command write = new Command.Write(KeyNamespace.DATA, conditions, mutations);
            long before = node.revision();
            if (asSnapshot) {
                node.install(write);
            } else {
                node.apply(write);
            }
            for (long revision = before + 1; revision < node.revision(); revision++) {
                midCommandRevisions.add(revision);
            }
        }

        private Bytes key() {
            byte[] key = new byte[1 + random.nextInt(3)];
            for (int i = 0; i < key.length; i++) {
                key[i] = (byte) (random.nextInt(3) - 1);
            }
            return Bytes.wrap(key);
        }

        private void open() {
            Bytes one = key();
            Bytes other = key();
            KeyRange range = switch (random.nextInt(5)) {
                case 0 -> KeyRange.ALL;
                case 1 -> KeyRange.only(one);
                case 2 -> KeyRange.prefix(one);
                default -> new KeyRange(one, one.compareTo(other) < 0 ? other : null);
            };
            long after = Math.max(0, node.revision() - random.nextInt(60));
            boolean initial = random.nextBoolean();
            all.add(new Watched(
                    node.open(range, Optional.of(after), initial, Optional.empty()), range, after, initial));
        }

        private void verify(Watched watched) {
            Receiver client = watched.client();
            long bookmark = watched.after();
            boolean reset = false;
            List<String> pending = new ArrayList<>();
            for (WatchResponse watchResponse : client.responses) {
                if (watchResponse.reset()) {
                    assertThat(watched.initial()).isTrue();
                    reset = true;
                    pending.clear();
                }
                watchResponse.changes().forEach(change -> pending.add(describe(change)));
                if (watchResponse.bookmark().isPresent()) {
                    long next = watchResponse.bookmark().get();
                    assertThat(next).isGreaterThanOrEqualTo(bookmark);
                    assertThat(midCommandRevisions.contains(next))
                            .as("a bookmark within a command")
                            .isFalse();
                    assertThat(pending)
                            .isEqualTo(
                                    reset ? content(watched.range(), next) : changes(watched.range(), bookmark, next));
                    bookmark = next;
                    reset = false;
                    pending.clear();
                }
            }
            if (client.watchTermination == null) {
                assertThat(bookmark).isEqualTo(node.revision());
            } else {
                assertThat(client.watchTermination.code()).isEqualTo(ErrorCode.COMPACTED);
                assertThat(watched.initial()).isFalse();
            }
        }

        private List<String> changes(KeyRange range, long after, long upTo) {
            return node.log.stream()
                    .filter(change ->
                            change.revision() > after && change.revision() <= upTo && range.contains(change.key()))
                    .map(change -> describe(
                            change,
                            change.before() == null ? 0 : change.before().revision()))
                    .toList();
        }

        private List<String> content(KeyRange range, long upTo) {
            SortedMap<Bytes, KeyChange> last = new TreeMap<>();
            node.log.stream()
                    .filter(change -> change.revision() <= upTo && range.contains(change.key()))
                    .forEach(change -> last.put(change.key(), change));
            return last.values().stream()
                    .filter(change -> change.after() != null)
                    .map(change -> describe(change, 0))
                    .toList();
        }

        private static String describe(KeyChange change, long previous) {
            int length = change.after() == null ? -1 : change.after().value().length();
            return Arrays.toString(change.key().unsafeArray()) + change.revision() + "<" + previous + "=" + length;
        }

        private static String describe(KeyChangeEvent change) {
            int length =
                    change.kind() == KeyChangeKind.DELETE ? -1 : change.value().length();
            return Arrays.toString(change.key().unsafeArray()) + change.revision() + "<" + change.previous() + "="
                    + length;
        }
    }

    @Test
    void shouldDeliverWholeBatchToOverlappingRanges() {
        List<Receiver> clients = IntStream.range(0, 200)
                .mapToObj(i -> new KeyRange(Bytes.utf8("a" + i), null))
                .map(range -> node.open(range, Optional.empty(), false, Optional.empty()))
                .toList();
        node.settle();
        List<String> keys = IntStream.range(0, 600).mapToObj(i -> "k" + i).toList();

        node.apply(new Command.Write(
                KeyNamespace.DATA,
                List.of(),
                keys.stream()
                        .<Mutation>map(key -> new Mutation.Put(Bytes.utf8(key), Bytes.EMPTY))
                        .toList()));
        node.settle();

        assertThat(clients).allMatch(client -> client.keys().equals(keys));
    }

    @Test
    void shouldKeepIdleWatcherWhileBufferWrapsAround() {
        Receiver quiet = node.stream("quiet/");
        for (int i = 0; i < 100; i++) {
            node.put("busy", 30_000);
        }
        node.put("quiet/a", 1);

        assertThat(quiet.keys()).containsExactly("quiet/a");
    }

    @Test
    void shouldStartAtRevisionConfirmedByReadIndex() {
        node.confirming = false;
        Receiver client = node.stream("");
        node.put("acknowledged elsewhere before", 1);
        assertThat(client.responses).isEmpty();

        node.rounds.get(0).complete(1L);
        node.settle();

        assertThat(client.responses).containsExactly(new WatchResponse(false, List.of(), Optional.of(1L)));
    }

    @Test
    void shouldSendBookmarkEveryFifteenSecondsOnlyAfterFreshReadIndex() {
        Receiver client = node.stream("a");
        node.pass(ofSeconds(14));
        failRoundsFor(ofSeconds(2));
        node.pass(ofSeconds(1));
        node.put("b", 1);
        assertThat(client.responses).hasSize(1);

        node.confirming = true;
        node.rounds.forEach(round -> round.complete(1L));
        node.settle();
        assertThat(client.responses).hasSize(2).last().isEqualTo(new WatchResponse(false, List.of(), Optional.of(1L)));

        node.pass(ofSeconds(31));
        assertThat(client.responses).hasSize(4);
    }

    @Test
    void shouldSurviveElectionButNotTenSecondsWithoutLeader() {
        Receiver client = node.stream("");
        failRoundsFor(ofSeconds(9));
        node.confirming = true;
        node.pass(ofSeconds(1));
        failRoundsFor(ofSeconds(9));
        assertThat(client.watchTermination).isNull();

        failRoundsFor(ofSeconds(2));

        assertThat(client.watchTermination.code()).isEqualTo(ErrorCode.NO_LEADER);
    }

    private void failRoundsFor(Duration time) {
        node.confirming = false;
        for (int i = 0; i < time.toMillis() / 100; i++) {
            node.pass(ofMillis(100));
            node.rounds.forEach(round -> round.completeExceptionally(NO_LEADER));
        }
    }

    @Test
    void shouldDeliverNoChangesAfterRevocation() {
        Receiver active = node.stream("a");
        Receiver idle = node.stream("b");
        active.allowed = false;
        idle.allowed = false;

        node.put("a", 1);
        node.pass(ofMillis(100));

        assertThat(active.keys()).isEmpty();
        assertThat(List.of(active, idle))
                .allMatch(client -> client.watchTermination.code() == ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void shouldCloseOverTwoSecondsOnDrainAndImmediatelyWhenFenced() {
        List<Receiver> clients =
                IntStream.range(0, 200).mapToObj(i -> node.stream("")).toList();
        node.refusal = Optional.of(new ApiException(ErrorCode.DRAINING, "drained"));
        node.pass(ofSeconds(1));
        assertThat(clients)
                .filteredOn(client -> client.watchTermination != null)
                .hasSize(100);
        node.pass(ofSeconds(1));
        assertThat(clients).allMatch(client -> client.watchTermination.code() == ErrorCode.DRAINING);

        node.refusal = Optional.empty();
        clients = IntStream.range(0, 200).mapToObj(i -> node.stream("")).toList();
        node.refusal = Optional.of(new ApiException(ErrorCode.SUPERSEDED, "fenced"));
        node.pass(ofMillis(100));
        assertThat(clients).allMatch(client -> client.watchTermination.code() == ErrorCode.SUPERSEDED);
    }

    @Test
    void shouldDisconnectClientStalledForTwentySeconds() {
        Receiver slow = node.stream("");
        Receiver fast = node.stream("");
        slow.stalled = true;
        node.put("a", 1);
        node.put("b", 1);
        assertThat(fast.keys()).containsExactly("a", "b");

        node.pass(ofSeconds(19));
        assertThat(slow.disconnected).isFalse();
        node.pass(ofSeconds(1));
        assertThat(slow.disconnected).isTrue();
        assertThat(fast.disconnected).isFalse();
    }

    @Test
    void shouldBoundMemoryOfStalledClientsAndDropThemUnderPressure() {
        List<Receiver> slow =
                IntStream.range(0, 100).mapToObj(i -> node.stream("large")).toList();
        Receiver fast = node.stream("small");
        slow.forEach(client -> client.stalled = true);

        node.put("large", 60_000);
        assertThat(slow).filteredOn(client -> !client.keys().isEmpty()).hasSize((int)
                (SteppedWatches.UNSENT_BYTES_MAX / 60_000 + 1));
        slow.stream().filter(client -> client.keys().isEmpty()).forEach(Receiver::resume);
        node.put("small", 1);
        node.pass(ofSeconds(1));

        assertThat(fast.keys()).containsExactly("small");
        assertThat(slow).allMatch(client -> client.keys().size() == 1 && client.disconnected == client.stalled);
    }

    @Test
    void shouldReadAndEncodeOnceForIdenticalWatches() {
        node.put("a", 1);
        List<Receiver> clients = IntStream.range(0, 100)
                .mapToObj(i -> node.open(KeyRange.ALL, Optional.empty(), true, Optional.empty()))
                .toList();
        node.settle();
        node.put("b", 1);

        assertThat(clients).allMatch(client -> client.keys().equals(List.of("a", "b")));
        assertThat(node.rangeReads).isEqualTo(1);
        assertThat(node.encodings()).isEqualTo(2);
    }

    @Test
    void shouldNotSplitLargeCommandForLongPoll() {
        List<Mutation> large = IntStream.range(0, 4)
                .<Mutation>mapToObj(i -> new Mutation.Put(Bytes.utf8("k" + i), Bytes.wrap(new byte[40_000])))
                .toList();
        node.apply(new Command.Write(KeyNamespace.DATA, List.of(), large));
        node.put("later", 1);

        Receiver poll = node.open(KeyRange.ALL, Optional.of(0L), false, Optional.of(ofSeconds(1)));
        node.settle();

        assertThat(poll.responses.get(0).changes()).hasSize(4);
        assertThat(poll.responses.get(0).bookmark()).contains(4L);
    }

    @Test
    void shouldReportWhetherItHasWatchers() {
        assertThat(node.watchHub.hasWatchers()).isFalse();
        WatchSubscription subscription = node.stream("").subscription;
        assertThat(node.watchHub.hasWatchers()).isTrue();

        subscription.close();
        node.settle();

        assertThat(node.watchHub.hasWatchers()).isFalse();
    }
}
