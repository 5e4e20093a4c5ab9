package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.kv.WatchChange;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Mutation;
import io.raftkv.it.cluster.WatchClient;
import io.raftkv.node.watch.WatchLimits;
import io.raftkv.node.write.RequestTrace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests watch streams and long polls: {@code GET /watch} and {@code GET /keys/{key}?wait=}. A bookmark is a line's
 * top-level {@code revision}, up to which all changes have been delivered. {@code WatchClient.news} skips lines that
 * contain only a bookmark.
 */
@Tag("slow")
final class WatchRouteTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final TestServer server = new TestServer();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private RawClient client;

    private void start() throws IOException {
        server.start();
        client = client();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        server.close();
    }

    private RawClient client() throws IOException {
        RawClient another = server.client();
        opened.add(another);
        return another;
    }

    private WatchClient watch(String query, String... headers) throws IOException {
        WatchClient watch = WatchClient.open(server.url() + "/watch?" + query, headers);
        opened.add(watch);
        return watch;
    }

    /**
     * Sends a long poll, and returns its connection once it is the only waiting request and has read from the store.
     */
    private RawClient startLongPoll(String target, String... headers) throws IOException {
        awaitMetric("raftkv_waiting_requests 0.0");
        AtomicInteger asked = new AtomicInteger();
        server.kv.before = () -> CompletableFuture.completedFuture(asked.incrementAndGet());
        RawClient waiter = client();
        waiter.send("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n"
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n");
        // A key is read first, and then watched.
        Await.that(() -> asked.get() >= (target.startsWith("/keys") ? 2 : 1));
        awaitMetric("raftkv_waiting_requests 1.0");
        return waiter;
    }

    private String metrics() {
        try {
            return client.get("/metrics").text();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void awaitMetric(String line) {
        Await.that(() -> metrics().contains("\n" + line + "\n"));
    }

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }

    @Test
    void shouldCompleteEachChunkWithoutWaitingForTheNext() throws IOException {
        start();
        RawClient watcher = client();
        watcher.send("GET /watch HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(watcher.statusLine()).contains("200");

        for (int valueBytes : new int[] {1, 10_000, 1}) {
            int size = Integer.parseInt(watcher.line(), 16);
            assertThat(watcher.line()).hasSize(size - 1).contains(valueBytes == 10_000 ? "changes" : "revision");
            assertThat(watcher.line()).as("the CRLF that ends the chunk").isEmpty();
            client.put("/keys/a", "x".repeat(valueBytes));
        }
    }

    @Test
    void shouldSendInitialContentThenOneLinePerCommand() throws IOException {
        start();
        client.put("/keys/config/b", "x");
        client.put("/keys/config/a", "1");
        client.put("/keys/other", "1");

        WatchClient watch = watch("prefix=config/&initial=true");
        assertThat(watch.header("content-type")).isEqualTo("application/x-ndjson");
        assertThat(watch.header("cache-control")).contains("no-store");
        assertThat(watch.header("x-accel-buffering")).isEqualTo("no");
        assertThat(watch.text()).isEqualTo(json("{'reset':true}"));
        assertThat(watch.text())
                .isEqualTo(json("{'changes':[{'op':'put','key':'config/a','value':'1','revision':2},"
                        + "{'op':'put','key':'config/b','value':'x','revision':1}]}"));
        assertThat(watch.text()).isEqualTo(json("{'revision':3}"));

        client.put("/keys/other", "2");
        client.post(
                "/batch",
                json("{'operations':[{'op':'put','key':'config/a','value':'2'},"
                        + "{'op':'delete','key':'config/b'},{'op':'delete','key':'other'}]}"));
        assertThat(watch.text())
                .isEqualTo(json(
                        "{'revision':7,'changes':[{'op':'put','key':'config/a','value':'2','revision':5,'previous':2},"
                                + "{'op':'delete','key':'config/b','revision':6,'previous':1}]}"));
        awaitMetric("raftkv_watch_changes_sent_total 2.0");
        assertThat(metrics()).contains("raftkv_watch_delay_seconds_count 1\n", "raftkv_watch_history_revisions 7.0");
    }

    @Test
    void shouldResumeFromListRevision() throws IOException {
        start();
        client.put("/keys/a", "listed");
        long listed = client.get("/keys").json().path("revision").asLong();
        client.put("/keys/b", "missed");
        client.put("/keys/c", "beyond the end");

        WatchClient watch = watch("start=a&end=c&values=false&initial=true&after=" + listed);

        assertThat(watch.text()).isEqualTo(json("{'revision':2,'changes':[{'op':'put','key':'b','revision':2}]}"));
        assertThat(watch.text()).isEqualTo(json("{'revision':3}"));
    }

    @Test
    void shouldStreamArbitraryKeysAndValuesButOmitLargeValues() throws IOException {
        start();
        WatchClient all = watch("");
        WatchClient one = watch("key=%FF%00");
        client.request("PUT", "/keys/%FF%00%00", new byte[0]);
        client.request("PUT", "/keys/%FF%00", new byte[] {(byte) 0xff, 0});
        client.put("/keys/a%0A%22%C3%A4", "line\nfeed");
        client.put("/keys/large", "x".repeat((64 << 10) + 1));

        WatchChange binary =
                new WatchChange("put", "/wA=", "base64", "/wA=", "base64", null, 2, null, null, null, null, null);
        assertThat(one.nextNonBookmark().changes()).containsExactly(binary);
        assertThat(all.nextNonBookmark().changes().get(0).value()).isEmpty();
        assertThat(all.nextNonBookmark().changes()).containsExactly(binary);
        assertThat(all.nextNonBookmark().changes())
                .containsExactly(new WatchChange(
                        "put", "a\n\"\u00e4", null, "line\nfeed", null, null, 3, null, null, null, null, null));
        assertThat(all.nextNonBookmark().changes())
                .containsExactly(
                        new WatchChange("put", "large", null, null, null, true, 4, null, null, null, null, null));
    }

    @Test
    void shouldPutTheBookmarkOfALargeBatchOnItsLastLine() throws IOException {
        start();
        WatchClient watch = watch("");
        String operations = IntStream.range(0, 5)
                .mapToObj(i -> json("{'op':'put','key':'k" + i + "','value':'" + "v".repeat(40_000) + "'}"))
                .collect(Collectors.joining(","));
        client.post("/batch", "{\"operations\":[" + operations + "]}");

        List<WatchLine> lines = List.of(watch.nextNonBookmark(), watch.nextNonBookmark(), watch.nextNonBookmark());

        assertThat(lines).extracting(WatchLine::revision).containsExactly(null, null, 5L);
        assertThat(lines).flatExtracting(WatchLine::changes).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "/watch?prefx=a | did you mean 'prefix'?",
                "/watch?key=a&prefix=a | 'key' cannot be combined with",
                "/watch?start=b&end=a | no key to watch",
                "/watch?wait=600001ms | 10m",
                "/watch?wait=30 | such as 500ms or 30s",
                "/keys/a?wait=1s&consistency=stale | cannot be combined with consistency=stale",
                "/keys/a?type=html | must be json"
            })
    void shouldRejectInvalidQueryWithReason(String target, String words) throws IOException {
        start();
        RawClient.Answer response = client.get(target);
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains(words);
        awaitMetric("raftkv_waiting_requests 0.0");
    }

    /** {@code install} simulates a snapshot from the leader, after which only revision 2 is available. */
    @Test
    void shouldRejectOrResetWhenRevisionIsUnavailable() throws IOException {
        start();
        server.kv.set("a", "1");
        server.kv.install("a", "2");
        for (String query : List.of("after=1", "after=3", "after=1&wait=1s")) {
            RawClient.Answer response = client.get("/watch?" + query);
            assertThat(response.status() + " " + response.code()).as(query).isEqualTo("410 COMPACTED");
            assertThat(response.json().path("revision").asLong()).isEqualTo(2);
        }
        assertThat(watch("after=2").text()).isEqualTo(json("{'revision':2}"));
        assertThat(watch("after=3&initial=true").next().reset()).isTrue();
        assertThat(client.get("/watch?after=1&initial=true&wait=1s").text())
                .isEqualTo(json(
                        "{'revision':2,'reset':true,'changes':[{'op':'put','key':'a','value':'2','revision':2}]}\n"));
    }

    /** The initial content is limited to 10,000 keys. Clients must list larger ranges page by page. */
    @Test
    void shouldLimitInitialContentToOnePage() throws IOException {
        start();
        IntStream.range(0, 10_000).forEach(i -> server.kv.set("k" + i, "v"));
        assertThat(client.get("/watch?initial=true&wait=1s").json().path("changes"))
                .hasSize(10_000);
        server.kv.set("one more", "v");

        RawClient.Answer response = client.get("/watch?initial=true");

        assertThat(response.status()).isEqualTo(413);
        assertThat(response.text()).contains("GET /keys");
    }

    @Test
    void shouldLimitInitialContentToEightMebibytes() throws IOException {
        start();
        String value = "v".repeat(64 << 10);
        IntStream.range(0, 127).forEach(i -> server.kv.set("k" + i, value));
        assertThat(watch("initial=true").status()).isEqualTo(200);
        assertThat(client.get("/watch?initial=true&wait=1s").json().findValuesAsText("value"))
                .hasSize(127)
                .containsOnly(value);

        IntStream.range(127, 129).forEach(i -> server.kv.set("k" + i, value));

        assertThat(watch("initial=true").status()).isEqualTo(413);
        assertThat(client.get("/watch?initial=true&wait=1s").status()).isEqualTo(413);
        assertThat(watch("initial=true&values=false").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"127, 200", "129, 413"})
    void shouldLimitALongPollToEightMebibytes(int keys, int status) throws IOException {
        server.watchLimits = Optional.of(new WatchLimits(16 << 20, 1 << 20, LONG, LONG, LONG));
        start();
        Bytes value = Bytes.utf8("v".repeat(64 << 10));
        List<Mutation> batch = IntStream.range(0, keys)
                .<Mutation>mapToObj(i -> new Mutation.Put(Bytes.utf8("k" + i), value))
                .toList();
        server.kv.write(List.of(), batch, new RequestTrace()).join();

        assertThat(client.get("/watch?after=0&wait=10m").status()).isEqualTo(status);
    }

    @Test
    void shouldEndLongPollWithFirstChangeOrBookmarkOnTimeout() throws IOException {
        server.limits(1 << 20, 64, Duration.ofMillis(100), 0);
        server.idleTimeout = Duration.ofSeconds(1);
        start();
        RawClient waiter = startLongPoll("/watch?key=a&after=0&wait=10m");
        client.put("/keys/b", "x");
        client.put("/keys/a", "1");
        assertThat(waiter.answer(false).text())
                .isEqualTo(json("{'revision':2,'changes':[{'op':'put','key':'a','value':'1','revision':2}]}\n"));

        long begun = System.nanoTime();
        RawClient.Answer silent = waiter.get("/watch?key=a&after=2&wait=1200ms");

        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(1200));
        assertThat(silent.text()).isEqualTo(json("{'revision':2,'changes':[]}\n"));
        assertThat(silent.header("Server-Timing")).isNull();
        assertThat(waiter.get("/metrics").text())
                .contains("kvstore_http_requests_total{method=\"GET\",route=\"/watch\",status=\"2xx\"} 2.0")
                .contains("kvstore_http_request_duration_seconds_count{method=\"GET\",route=\"/watch\"} 0");
        assertThat(waiter.isClosedByServer())
                .as("the idle timeout applies again after the long poll")
                .isTrue();
    }

    @Test
    void shouldBlockKeyReadUntilRevisionChanges() throws IOException {
        start();
        RawClient forKey = startLongPoll("/keys/a?wait=10m&type=json");
        client.put("/keys/a", "{}");
        RawClient.Answer appeared = forKey.answer(false);
        assertThat(appeared.text() + appeared.header("ETag")).isEqualTo("{}\"1\"");
        assertThat(appeared.header("Content-Type")).isEqualTo("application/json");

        RawClient forChange = startLongPoll("/keys/a?w%61it=10m", "If-None-Match: \"1\"");
        server.kv.install("a", "2");
        assertThat(forChange.answer(false).text()).isEqualTo("2");

        RawClient forDeletion = startLongPoll("/keys/a?wait=10m", "If-None-Match: *");
        client.put("/keys/a", "3");
        client.request("DELETE", "/keys/a", null);
        assertThat(forDeletion.answer(false).status()).isEqualTo(404);

        assertThat(client.get("/keys/a?wait=10m", "If-None-Match: \"3\"").status())
                .isEqualTo(404);
        assertThat(client.get("/keys/a?wait=50ms").status()).isEqualTo(404);
        client.put("/keys/a", "5");
        assertThat(client.get("/keys/a?wait=10m").text()).isEqualTo("5");
        assertThat(client.get("/keys/a?wait=50ms", "If-None-Match: \"5\"").status())
                .isEqualTo(304);
    }

    @Test
    void shouldReleaseSlotOfDisconnectedClientWithoutWriting() throws IOException {
        server.watchLimits = Optional.of(new WatchLimits(0, 1 << 20, Duration.ofHours(1), LONG, LONG));
        start();
        WatchClient watch = watch("");
        watch.next();
        awaitMetric("raftkv_watch_streams 1.0");
        watch.close();
        awaitMetric("raftkv_watch_ended_total{reason=\"client\"} 1.0");
        awaitMetric("raftkv_watch_streams 0.0");

        startLongPoll("/watch?wait=10m").close();
        startLongPoll("/keys/a?wait=10m").close();
        awaitMetric("raftkv_waiting_requests 0.0");
    }

    @Test
    void shouldRespondToHeadWithoutStreaming() throws IOException {
        start();
        RawClient.Answer head = client.request("HEAD", "/watch", null);
        assertThat(head.status() + " " + head.header("Content-Type")).isEqualTo("200 application/x-ndjson");
        assertThat(client.get("/health").status()).isEqualTo(200);
    }

    @Test
    void shouldCountWatchersAgainstTheirOwnLimitOnly() throws IOException {
        server.limits(1 << 20, 2, LONG, 0);
        server.streamsMax = 80;
        start();
        assertThat(client.get("/keys").status()).isEqualTo(200);
        for (int i = 0; i < 80; i++) {
            assertThat(watch("").status()).isEqualTo(200);
        }

        RawClient second = client();
        assertThat(second.put("/keys/a", "x").status()).isEqualTo(201);
        for (String target : List.of("/watch", "/watch?wait=1s", "/keys/a?wait=1s")) {
            RawClient.Answer refused = second.get(target);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.text()).contains("watch.max_streams = 80");
        }
        awaitMetric("kvstore_http_requests_in_flight 1.0");
    }

    /** A node may have ten times as many long-polling connections as ordinary connections. */
    @Test
    void shouldSpendLittleMemoryOnConnectionsThatPollOrExceedTheLimit() throws IOException {
        server.limits(1 << 20, 8, LONG, 0);
        server.streamsMax = 400;
        start();
        server.kv.set("a", "1");
        assertThat(client.get("/keys/a?wait=1s").status()).isEqualTo(200);
        assertThat(client.get("/keys/a").status()).isEqualTo(200);
        long before = heapInUse();

        for (int i = 0; i < 300; i++) {
            RawClient another = client();
            for (int request = 0; request < 3; request++) {
                assertThat(another.get(i % 2 == 0 ? "/keys/a?wait=1s" : "/keys/a", "User-Agent: a/1", "Accept: a/b")
                                .status())
                        .isEqualTo(200);
            }
        }

        assertThat((heapInUse() - before) / 300).isLessThan(25_000);
    }

    private static long heapInUse() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    @Test
    void shouldIsolateSlowClientAndNotifyItOfMissedChanges() throws IOException {
        start();
        WatchClient slow = watch("");
        WatchClient resetting = watch("initial=true");
        assertThat(resetting.next().reset()).isTrue();

        flood(watch(""));

        assertThat(slow.end()).isEqualTo("COMPACTED");
        while (resetting.next().reset() == null) {
            continue;
        }
        assertThat(resetting.next().changes()).extracting(WatchChange::key).containsExactly("a");
    }

    @Test
    void shouldDisconnectAClientThatDoesNotRead() throws IOException {
        server.watchLimits = Optional.of(new WatchLimits(0, 1 << 20, LONG, LONG, Duration.ofSeconds(1)));
        start();
        WatchClient slow = watch("");

        flood(watch(""));

        awaitMetric("raftkv_watch_ended_total{reason=\"slow\"} 1.0");
        assertThatThrownBy(slow::end).isInstanceOf(IOException.class);
    }

    /** Writes more than the socket buffers and the watch buffer hold together, while {@code fastClient} keeps up. */
    private void flood(WatchClient fastClient) throws IOException {
        for (int i = 0; i < 150; i++) {
            server.kv.set("a", "v".repeat(60_000));
            assertThat(fastClient.nextNonBookmark().revision()).isEqualTo(i + 1);
        }
    }

    @Test
    void shouldLetATokenWatchItsPrefixOnlyAndOnlyWhileItIsValid() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        start();
        String token = server.tokens.issue(new Grant(Role.READ, "app/"));
        for (String query :
                List.of("", "prefix=app", "key=app", "start=app/", "start=app/&end=b", "prefix=b&wait=1s")) {
            assertThat(client.get("/watch?" + query, token).text())
                    .as(query)
                    .contains("FORBIDDEN", "may watch only below app/");
        }
        assertThat(client.get("/keys/b?wait=1s", token).status()).isEqualTo(403);
        assertThat(client.get("/watch?prefix=app/").status()).isEqualTo(401);
        assertThat(watch("key=app/a", token).status()).isEqualTo(200);
        assertThat(watch("start=app/a&end=app/b", token).status()).isEqualTo(200);
        WatchClient watch = watch("prefix=app/", token);
        RawClient waiter = startLongPoll("/keys/app/a?wait=10m", token);

        server.tokens.revokeAll();
        server.kv.set("app/b", "secret");

        assertThat(watch.nextNonBookmark().end()).isEqualTo("UNAUTHENTICATED");
        assertThat(waiter.answer(false).status()).isEqualTo(401);
    }

    @Test
    void shouldEndStreamsAndWaitsWhenTheNodeIsDrained() throws IOException {
        start();
        WatchClient watch = watch("key=quiet");
        watch.next();
        server.kv.set("other", "1");
        RawClient waiter = startLongPoll("/watch?wait=10m");

        server.kv.refusal = Optional.of(new ApiException(ErrorCode.DRAINING, "drained"));

        assertThat(watch.text()).isEqualTo(json("{'revision':1}"));
        assertThat(watch.text()).isEqualTo(json("{'end':'DRAINING','error':'drained'}"));
        assertThat(watch.text()).isNull();
        assertThat(waiter.answer(false).code()).isEqualTo("DRAINING");
        assertThat(client.get("/watch").status()).isEqualTo(503);
        awaitMetric("raftkv_watch_ended_total{reason=\"draining\"} 1.0");
    }

    @Test
    void shouldRespondLikeOlderAgentWhenWatchesAreDisabled() throws IOException {
        server.watchLimits = Optional.empty();
        start();
        assertThat(client.get("/watch").text()).contains("UNKNOWN_PATH", "watch.history is 0");
        assertThat(client.get("/keys/a?wait=1s").text()).contains("BAD_REQUEST", "watch.history is 0");
    }
}
