package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HistoryApi.Event;
import io.raftkv.api.HistoryApi.HistoryResponse;
import io.raftkv.api.HistoryApi.Measure;
import io.raftkv.api.HistoryApi.Sample;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.api.Json;
import io.raftkv.past.Chronicle;
import io.raftkv.past.Past;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node remembers of its requests and of its lives. */
final class HistoryRouteTest {
    @TempDir
    private Path directory;

    @Test
    void shouldCountKeysAndWhatClientsWereRefused() throws IOException {
        try (TestServer server = start();
                RawClient client = server.client()) {
            client.put("/keys/a", "1");
            client.post("/batch", """
                    {"operations":[{"op":"put","key":"b","value":"2"},{"op":"delete","key":"a"},{"op":"delete","key":"absent"}]}""");
            client.get("/keys/b");
            client.get("/keys");
            for (ErrorCode code : List.of(ErrorCode.NO_SPACE, ErrorCode.NO_LEADER, ErrorCode.OUTCOME_UNKNOWN)) {
                server.kv.before = () -> CompletableFuture.failedFuture(new ApiException(code, "no"));
                client.put("/keys/c", "3");
                client.put("/keys/c", "3", "X-Raftkv-Forwarded: 1"); // which the node that the client asked counts
            }

            Sample all = history(client).samples().stream().reduce(Sample::and).orElseThrow();

            Map.of(
                            Measure.PUTS, 2L,
                            Measure.DELETES, 1L,
                            Measure.GETS, 1L,
                            Measure.LISTS, 1L,
                            Measure.REFUSALS, 2L,
                            Measure.ERRORS, 1L,
                            Measure.STARTS, 1L,
                            Measure.LAG, 5L,
                            Measure.ROUND_TRIP_MICROS, 200_000L,
                            Measure.ROLE, Measure.LEADS)
                    .forEach((measure, figure) ->
                            assertThat(all.get(measure)).as("%s", measure).isEqualTo(figure));
            assertThat(all.get(Measure.PUT_P99_MICROS)).isPositive();
        }
    }

    @Test
    void shouldTellAStopFromAnEndWithoutAWord() throws IOException {
        Instant start = Step.MINUTE.startOf(Instant.now().minus(Duration.ofHours(3)));
        try (Past killed = Past.toWrite(directory)) {
            killed.add(Event.of(start, Event.STARTED, "boot", "another"));
            killed.put(Step.MINUTE, Sample.of(start.plusSeconds(600), Map.of(Measure.SECONDS, 60L)));
        }
        start().close();

        try (TestServer server = start();
                RawClient client = server.client()) {
            List<Event> events = history(client).events();

            assertThat(events)
                    .extracting(Event::code)
                    .containsExactly(Event.STARTED, Event.VANISHED, Event.STARTED, Event.STOPPED, Event.STARTED);
            assertThat(events.get(1)).isEqualTo(Event.of(start.plusMillis(660_001), Event.VANISHED, "rebooted", true));
        }
    }

    @Test
    void shouldRememberStartsThatFailAlikeOnceAndOutsideOfTheData() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        for (String reason : List.of("the port is taken", "the port is taken", "the disk is full")) {
            new Chronicle(data, Optional.empty()).notStarted(AgentExitCode.FAILURE, reason);
            new Chronicle(data, Optional.of(directory)).notStarted(AgentExitCode.FAILURE, reason);
        }

        try (Past past = Past.toRead(directory)) {
            assertThat(past.tell(Step.HOUR, Instant.EPOCH, Instant.MAX, Instant.now())
                            .events())
                    .extracting(event -> event.details().get("reason"))
                    .containsExactly("the port is taken", "the disk is full");
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void shouldServeWithoutAHistoryAndSayWhyThereIsNone() throws IOException {
        Files.createDirectory(directory.resolve("history"));
        try (TestServer server = start();
                RawClient client = server.client()) {
            assertThat(client.put("/keys/a", "1").status()).isEqualTo(201);
            assertThat(client.get("/admin/history").text())
                    .contains("node history is unavailable", directory.toString());
        }
    }

    @Test
    void shouldNameTheParameterThatIsWrong() throws IOException {
        try (TestServer server = start();
                RawClient client = server.client()) {
            assertThat(client.get("/admin/history?step=day").text()).contains("'step' must be minute or hour");
            assertThat(client.get("/admin/history?since=02:00").text()).contains("'since' must be a time");
            assertThat(client.get("/admin/history?step=HOUR&since=2026-01-02T03:04:05+01:00")
                            .status())
                    .isEqualTo(200);
            assertThat(client.get("/admin/threads").text()).contains("thread name=\"raftkv-history\"");
        }
    }

    private TestServer start() throws IOException {
        TestServer server = new TestServer();
        server.history = Optional.of(directory);
        return server.start();
    }

    private static HistoryResponse history(RawClient client) throws IOException {
        return Json.mapper().readValue(client.get("/admin/history").body(), HistoryResponse.class);
    }
}
