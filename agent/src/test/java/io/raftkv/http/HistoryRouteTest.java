package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import io.raftkv.history.HistoryFile;
import io.raftkv.history.HistoryRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the request metrics and the start and stop events that a node records in its history. */
final class HistoryRouteTest {
    @TempDir
    private Path directory;

    @Test
    void shouldCountKeyOperationsAndRejectedRequests() throws IOException {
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
                client.put("/keys/c", "3", "X-Raftkv-Forwarded: 1"); // counted only by the forwarding node
            }

            // The lag and the round-trip time come from FakeCluster's peer statistics.
            HistorySample total = history(client).samples().stream()
                    .reduce(HistorySample::merge)
                    .orElseThrow();

            Map.of(
                            HistoryMetric.PUTS, 2L,
                            HistoryMetric.DELETES, 1L,
                            HistoryMetric.GETS, 1L,
                            HistoryMetric.LISTS, 1L,
                            HistoryMetric.REFUSALS, 2L,
                            HistoryMetric.ERRORS, 1L,
                            HistoryMetric.STARTS, 1L,
                            HistoryMetric.LAG, 5L,
                            HistoryMetric.ROUND_TRIP_MICROS, 200_000L,
                            HistoryMetric.ROLE, HistoryMetric.ROLE_LEADER)
                    .forEach((historyMetric, expected) -> assertThat(total.get(historyMetric))
                            .as("%s", historyMetric)
                            .isEqualTo(expected));
            assertThat(total.get(HistoryMetric.PUT_P99_MICROS)).isPositive();
        }
    }

    @Test
    void shouldDistinguishCleanShutdownFromCrash() throws IOException {
        Instant start = HistoryResolution.MINUTE.startOf(Instant.now().minus(Duration.ofHours(3)));
        try (HistoryFile killed = HistoryFile.openForWriting(directory)) {
            killed.add(HistoryEvent.of(start, HistoryEvent.STARTED, "boot", "another"));
            killed.put(
                    HistoryResolution.MINUTE,
                    HistorySample.of(start.plusSeconds(600), Map.of(HistoryMetric.SECONDS, 60L)));
        }
        start().close();

        try (TestServer server = start();
                RawClient client = server.client()) {
            List<HistoryEvent> events = history(client).events();

            assertThat(events)
                    .extracting(HistoryEvent::code)
                    .containsExactly(
                            HistoryEvent.STARTED,
                            HistoryEvent.VANISHED,
                            HistoryEvent.STARTED,
                            HistoryEvent.STOPPED,
                            HistoryEvent.STARTED);
            // The crash is dated just after the end of the last sample, which covers seconds 600 to 660.
            assertThat(events.get(1))
                    .isEqualTo(HistoryEvent.of(start.plusMillis(660_001), HistoryEvent.VANISHED, "rebooted", true));
        }
    }

    @Test
    void shouldRecordIdenticalStartupFailuresOnceOutsideDataDirectory() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        for (String reason : List.of("the port is taken", "the port is taken", "the disk is full")) {
            new HistoryRecorder(data, Optional.empty()).recordStartFailure(AgentExitCode.FAILURE, reason);
            new HistoryRecorder(data, Optional.of(directory)).recordStartFailure(AgentExitCode.FAILURE, reason);
        }

        try (HistoryFile historyFile = HistoryFile.openForReading(directory)) {
            assertThat(historyFile
                            .query(HistoryResolution.HOUR, Instant.EPOCH, Instant.MAX, Instant.now())
                            .events())
                    .extracting(event -> event.details().get("reason"))
                    .containsExactly("the port is taken", "the disk is full");
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void shouldKeepServingAndReportWhyHistoryIsUnavailable() throws IOException {
        Files.createDirectory(directory.resolve("history"));
        try (TestServer server = start();
                RawClient client = server.client()) {
            assertThat(client.put("/keys/a", "1").status()).isEqualTo(201);
            assertThat(client.get("/admin/history").text())
                    .contains("node history is unavailable", directory.toString());
        }
    }

    @Test
    void shouldResubmitEarlierEventsExceptThoseFromAnotherCluster() throws IOException {
        TestServer inFormerCluster = new TestServer();
        inFormerCluster.history = Optional.of(directory);
        inFormerCluster.clusterId = new UUID(0, 2);
        inFormerCluster.start().close();
        start().close();

        try (TestServer server = start();
                RawClient client = server.client()) {
            List<HistoryEvent> events = history(client).events();

            // The first two events are the start and the stop in the former cluster.
            assertThat(server.eventLog.records).extracting(EventRecord::event).isEqualTo(events.subList(2, 5));
        }
    }

    @Test
    void shouldNameInvalidParameter() throws IOException {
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
