package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.config.AuditConfig;
import io.raftkv.http.FakeEventLog;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.http.recording.AgentAuditLog.AuditTarget;
import io.raftkv.http.recording.AgentAuditLog.RejectionBudget;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests an agent records in its audit log, and how {@code /admin/audit} returns the entries. */
final class AuditRouteTest {
    private static final String REMOVE = "{\"node_id\":\"node3\"}";

    @TempDir
    private Path directory;

    private final List<TestServer> servers = new ArrayList<>();

    private TestServer start(TestServer server) throws IOException {
        server.audit = new AuditConfig(true, directory.resolve("audit" + servers.size()), 1 << 20, 3);
        servers.add(server);
        return server.start();
    }

    @AfterEach
    void stop() {
        servers.forEach(TestServer::close);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | /cluster/join | {\"node_id\":\"n\",\"addr\":\"n:7000\"}",
                "POST | /cluster/remove | {\"node_id\":\"n\"}",
                "POST | /cluster/promote | {\"node_id\":\"n\"}",
                "POST | /cluster/transfer | {\"node_id\":\"n\"}",
                "POST | /admin/snapshot | {}",
                "POST | /admin/drain | {}",
                "POST | /admin/undrain | {}",
                "POST | /admin/lease | {\"holder\":\"h\",\"operation\":\"o\"}",
                "PUT | /admin/log-level | {\"level\":\"info\"}"
            })
    void shouldAuditEveryAdministrativeChange(String method, String path, String body) throws IOException {
        TestServer server = start(new TestServer());

        send(server, method, path, body);

        AuditEntry entry = singleEntry(server);
        assertThat(entry.action()).isEqualTo(method + " " + path);
        assertThat(entry.status()).isEqualTo(200);
        assertThat(entry.node()).isEqualTo("node1");
        assertThat(entry.address()).isEqualTo("127.0.0.1");
        assertThat(entry.principal()).isEqualTo("anonymous");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET /admin/lease", "GET /admin/hash", "GET /admin/audit", "PUT /admin/lease", "GET /health"})
    void shouldNotAuditRequestsWithoutAdministrativeEffect(String request) throws IOException {
        TestServer server = start(new TestServer());

        send(server, request.split(" ")[0], request.split(" ")[1], "", "X-Raftkv-Lease: 1");
        send(server, "PUT", "/keys/k", "value");

        assertThat(entries(server)).isEmpty();
    }

    @Test
    void shouldRecordCallerActionAndOperationButNoSecrets() throws IOException {
        TestServer server = new TestServer();
        server.authenticator = Tokens.authenticator("the-token-of-the-cluster");
        start(server);
        String token = Tokens.of("admin");

        send(
                server,
                "POST",
                "/cluster/remove",
                REMOVE,
                "Authorization: Bearer " + token,
                "X-Raftkv-Lease: 7",
                "X-Raftkv-Operation: 9f2c",
                "X-Raftkv-Operator: alice@ops1",
                "X-Request-ID: r-1");

        AuditEntry entry = singleEntry(server);
        // "ann" is the subject of every token from Tokens.of.
        assertThat(entry.principal()).isEqualTo("ann");
        assertThat(entry.operator()).isEqualTo("alice@ops1");
        assertThat(entry.target()).containsOnlyKeys("node_id").containsEntry("node_id", "node3");
        assertThat(entry.lease()).isEqualTo(7);
        assertThat(entry.operation()).isEqualTo("9f2c");
        assertThat(entry.requestId()).isEqualTo("r-1");
        assertThat(entry.durationMillis()).isPositive();
        assertThat(auditFileContent(server)).doesNotContain(token, Tokens.SECRET);
    }

    @Test
    void shouldRecordOnlyAllowlistedBodyFields() {
        String body = "{\"node_id\":\"n\",\"token\":\"hunter2\",\"level\":{\"x\":\"hunter2\"},\"addr\":\""
                + "a".repeat(500) + "\"}";
        assertThat(AuditTarget.of(body.getBytes(StandardCharsets.UTF_8)))
                .containsOnlyKeys("node_id", "addr")
                .containsEntry("addr", "a".repeat(200) + "...");
        assertThat(AuditTarget.of("{\"node_id\":".getBytes(StandardCharsets.UTF_8)))
                .isNull();
        assertThat(AuditTarget.of(new byte[0])).isNull();
    }

    @Test
    void shouldAuditRejectedRequestsWithoutTheKeyName() throws IOException {
        TestServer server = new TestServer();
        server.authenticator = Tokens.authenticator("the-token-of-the-cluster");
        start(server);

        send(server, "POST", "/cluster/remove", REMOVE);
        send(server, "GET", "/admin/hash", null, "Authorization: Bearer guessed-secret");
        send(server, "POST", "/cluster/hello", "{}", "Authorization: Bearer " + Tokens.of("read"));
        send(server, "GET", "/keys/private-name", null);

        assertThat(auditFileContent(server)).doesNotContain("private-name");
        assertThat(entries(server))
                .extracting(AuditEntry::action, AuditEntry::status, AuditEntry::code, AuditEntry::principal)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("GET /keys/{key}", 401, "UNAUTHENTICATED", "anonymous"),
                        org.assertj.core.groups.Tuple.tuple("POST /cluster/hello", 403, "FORBIDDEN", "ann"),
                        org.assertj.core.groups.Tuple.tuple("GET /admin/hash", 401, "UNAUTHENTICATED", "anonymous"),
                        org.assertj.core.groups.Tuple.tuple(
                                "POST /cluster/remove", 401, "UNAUTHENTICATED", "anonymous"));
        assertThat(auditFileContent(server)).doesNotContain("guessed-secret");
    }

    @Test
    void shouldRateLimitEachKindOfEntrySeparately() throws IOException {
        TestServer server = new TestServer();
        server.authenticator = Tokens.authenticator("the-token-of-the-cluster");
        start(server);
        for (int i = 0; i < 200; i++) {
            send(server, "POST", "/cluster/remove", REMOVE);
        }
        send(server, "POST", "/cluster/remove", REMOVE, "Authorization: Bearer " + Tokens.of("read"));
        send(server, "POST", "/admin/snapshot", "", "Authorization: Bearer " + Tokens.of("admin"));

        List<AuditEntry> entries = entries(server);
        assertThat(entries.size()).isBetween(RejectionBudget.BURST, RejectionBudget.BURST + 60);
        assertThat(entries.get(0).action()).isEqualTo("POST /admin/snapshot");
        assertThat(entries.get(1).code()).isEqualTo("FORBIDDEN");
    }

    @Test
    void shouldRecordForwardingNodeAndOriginalClient() throws IOException {
        TestServer leader = start(new TestServer());
        TestServer follower = start(new TestServer());
        follower.cluster.before =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.url())));
        follower.cluster.leader = new LeaderResponse("node2", "Follower", "node2:7000", leader.url(), 3);

        send(follower, "POST", "/cluster/remove", REMOVE, "X-Raftkv-Operation: 9f2c", "X-Raftkv-Operator: alice@ops1");

        AuditEntry atLeader = singleEntry(leader);
        AuditEntry atFollower = singleEntry(follower);
        assertThat(atLeader.forwardedBy()).isEqualTo("node1");
        assertThat(atLeader.forwardedFor()).isEqualTo("127.0.0.1");
        assertThat(atLeader.forwarded()).isNull();
        assertThat(atLeader.operation()).isEqualTo("9f2c");
        assertThat(atLeader.operator()).isEqualTo("alice@ops1");
        assertThat(atFollower.forwarded()).isTrue();
        assertThat(atFollower.requestId()).isEqualTo(atLeader.requestId());
    }

    @Test
    void shouldTrustForwardingHeadersOnlyFromMembers() throws IOException {
        TestServer leader = new TestServer();
        leader.clusterToken = Optional.of("the-token-of-the-cluster");
        start(leader);
        TestServer follower = new TestServer();
        follower.clusterToken = leader.clusterToken;
        start(follower);
        follower.cluster.before =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.url())));
        follower.cluster.leader = new LeaderResponse("node2", "Follower", "node2:7000", leader.url(), 3);
        String forwardedForHeader = "X-Raftkv-Forwarded-For: by=node9;for=10.9.9.9";

        send(follower, "POST", "/cluster/remove", REMOVE);
        send(leader, "POST", "/cluster/remove", REMOVE, forwardedForHeader, "X-Raftkv-Forwarded: 1");
        send(leader, "POST", "/cluster/remove", REMOVE, forwardedForHeader);

        assertThat(entries(leader)).extracting(AuditEntry::forwardedBy).containsExactly(null, null, "node1");
        assertThat(entries(leader)).extracting(AuditEntry::forwardedFor).containsExactly(null, null, "127.0.0.1");
    }

    @Test
    void shouldReturnNewestEntriesFirstWithinRequestedBounds() throws IOException {
        TestServer server = start(new TestServer());
        for (int i = 1; i <= 5; i++) {
            send(server, "POST", "/cluster/remove", "{\"node_id\":\"n" + i + "\"}");
        }

        JsonNode limited = getAuditPage(server, "?limit=2");
        assertThat(limited.path("entries").findValuesAsText("node_id")).containsExactly("n5", "n4");
        assertThat(limited.path("more").asBoolean()).isTrue();
        assertThat(getAuditPage(server, "").path("entries")).hasSize(5);
        assertThat(getAuditPage(server, "").path("more").asBoolean()).isFalse();
        assertThat(getAuditPage(server, "?since=2100-01-01T00:00:00Z").path("entries"))
                .isEmpty();
        assertThat(getAuditPage(server, "?until=2000-01-01T00:00:00Z").path("entries"))
                .isEmpty();
        assertThat(send(server, "GET", "/admin/audit?limit=1001", null)).isEqualTo(400);
        assertThat(send(server, "GET", "/admin/audit?since=yesterday", null)).isEqualTo(400);
    }

    @Test
    void shouldSkipTruncatedLineAndAppendOnNewLine() throws IOException {
        TestServer server = start(new TestServer());
        send(server, "POST", "/cluster/remove", "{\"node_id\":\"before\"}");
        Files.writeString(file(server), "{\"v\":1,\"time\":\"2026-0", StandardOpenOption.APPEND);
        send(server, "POST", "/cluster/remove", "{\"node_id\":\"after\"}");

        JsonNode response = getAuditPage(server, "");
        assertThat(response.path("entries").findValuesAsText("node_id")).containsExactly("after", "before");
        assertThat(response.path("damaged_lines").asInt()).isEqualTo(1);
    }

    /**
     * Audit writes usually fail because the disk is full. The administrative requests that fix the problem must still
     * succeed.
     */
    @Test
    void shouldKeepServingAndReportWhenAuditWriteFails() throws IOException {
        TestServer server = start(new TestServer());
        Files.createDirectories(file(server));

        assertThat(send(server, "POST", "/cluster/remove", REMOVE)).isEqualTo(200);

        assertThat(getText(server, "/metrics")).contains("raftkv_audit_errors_total 1.0");
        assertThat(getText(server, "/health")).contains("degraded", "cannot write to the audit log");
        Files.delete(file(server));
        assertThat(send(server, "POST", "/cluster/remove", REMOVE)).isEqualTo(200);
        assertThat(getText(server, "/health")).doesNotContain("audit");
        assertThat(getText(server, "/metrics")).contains("raftkv_audit_entries_total 1.0");
    }

    @Test
    void shouldUseOwnerOnlyPermissions() throws IOException {
        TestServer server = start(new TestServer());
        send(server, "POST", "/cluster/remove", REMOVE);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(server))))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(file(server).getParent())))
                .isEqualTo("rwx------");
    }

    @Test
    void shouldWriteNoAuditLogWhenDisabled() throws IOException {
        TestServer server = new TestServer();
        server.audit = new AuditConfig(false, directory.resolve("none"), 1 << 20, 3);
        servers.add(server);
        server.start();
        send(server, "POST", "/cluster/remove", REMOVE);

        assertThat(directory.resolve("none")).doesNotExist();
        assertThat(send(server, "GET", "/admin/audit", null)).isEqualTo(404);
    }

    @Test
    void shouldRecordDeletionsOfEveryApiInOneEntryWithoutKeyNames() throws IOException {
        TestServer server = new TestServer();
        server.authenticator = Tokens.authenticator("the-token-of-the-cluster");
        server.transactions.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        start(server);
        String token = "Authorization: Bearer " + Tokens.of("admin");
        for (int i = 0; i < 9; i++) {
            send(server, "PUT", "/keys/private" + i, "v", token);
            send(server, "PUT", "/v1/kv/private" + i, "v", token);
        }

        send(server, "DELETE", "/keys/private0", null, token);
        send(server, "DELETE", "/keys/absent", null, token);
        send(server, "POST", "/batch", """
                {"operations":[{"op":"delete","key":"private1"},{"op":"delete","key":"private2"}]}""", token);
        send(server, "PUT", "/v1/txn", "[{\"KV\":{\"Verb\":\"delete\",\"Key\":\"private0\"}}]", token);
        send(server, "DELETE", "/v1/kv/private?recurse", null, token);
        send(server, "GET", "/admin/audit", null, token);

        // Reading the audit log has flushed the pending summary.
        // The four requests that had an effect deleted 1 + 2 + 1 + 8 keys.
        assertThat(singleEntry(server).principal()).isEqualTo("ann");
        assertThat(singleEntry(server).target())
                .containsEntry("deleted_keys", "12")
                .containsEntry("requests", "4");
        assertThat(auditFileContent(server)).doesNotContain("private");
    }

    @Test
    void shouldReplicateASingleDeletionOfASyncButNotTheClientsOtherDeletions() throws IOException {
        TestServer server = start(new TestServer());
        send(server, "PUT", "/keys/a", "v");
        send(server, "PUT", "/keys/b", "v");

        send(server, "DELETE", "/keys/a", null);
        send(server, "POST", "/batch", """
                {"operations":[{"op":"delete","key":"b"}]}""", "X-Raftkv-Operation: kv-sync");
        send(server, "GET", "/admin/audit", null);

        AuditEntry entry = singleEntry(server);
        assertThat(entry.operation()).isEqualTo("kv-sync");
        assertThat(entry.target()).containsEntry("deleted_keys", "1");
        assertThat(server.eventLog.records).extracting(EventRecord::request).containsExactly(entry);
    }

    @Test
    void shouldRecordForwardedDeletionsPerOriginalClientAtShutdown() throws IOException {
        TestServer server = start(new TestServer());
        for (int i = 0; i < 20; i++) {
            send(server, "PUT", "/keys/k", "v");
            send(server, "DELETE", "/keys/k", null, "X-Raftkv-Forwarded-For: by=node2;for=192.0.2." + i % 2);
        }

        servers.remove(0).close();

        assertThat(entries(server))
                .extracting(AuditEntry::clientAddress)
                .containsExactlyInAnyOrder("192.0.2.0", "192.0.2.1");
    }

    private static int send(TestServer server, String method, String path, String body, String... headers)
            throws IOException {
        try (RawClient client = server.client()) {
            return client.request(method, path, body == null ? null : body.getBytes(StandardCharsets.UTF_8), headers)
                    .status();
        }
    }

    private static String getText(TestServer server, String path) throws IOException {
        try (RawClient client = server.client()) {
            return client.get(path).text();
        }
    }

    private static JsonNode getAuditPage(TestServer server, String query) throws IOException {
        return Json.mapper().readTree(getText(server, "/admin/audit" + query));
    }

    private static AuditEntry singleEntry(TestServer server) throws IOException {
        List<AuditEntry> entries = entries(server);
        assertThat(entries).hasSize(1);
        return entries.get(0);
    }

    /** Reads the entries from the audit file, newest first. */
    private static List<AuditEntry> entries(TestServer server) throws IOException {
        List<AuditEntry> entries = new ArrayList<>();
        for (String line : auditFileContent(server).lines().toList()) {
            entries.add(0, Json.mapper().readValue(line, AuditEntry.class));
        }
        return entries;
    }

    private static String auditFileContent(TestServer server) throws IOException {
        return Files.exists(file(server)) ? Files.readString(file(server)) : "";
    }

    private static Path file(TestServer server) {
        return server.audit.dir().resolve(RotatingAuditWriter.NAME);
    }

    @Test
    void shouldAttributeMassOverwritesButNotNewKeys() throws IOException {
        TestServer server = start(new TestServer());
        for (int i = 0; i < 32; i++) {
            send(server, "PUT", "/keys/k" + i % 20, "value");
        }
        send(server, "GET", "/admin/audit", null);

        AuditEntry entry = singleEntry(server);
        assertThat(entry.target()).containsEntry("overwrites", "12");
        assertThat(server.eventLog.records).extracting(EventRecord::request).containsExactly(entry);
    }

    @Test
    void shouldAcceptEventsOnlyFromMembersAndShowRequestsOnlyToAdministrators() throws IOException {
        TestServer server = new TestServer();
        server.authenticator = Tokens.authenticator("the-token-of-the-cluster");
        start(server);
        String admin = "Authorization: Bearer " + Tokens.of("admin");
        String member = "Authorization: Bearer the-token-of-the-cluster";
        String records = Json.text(new EventRecords(List.of(
                EventRecord.of(FakeEventLog.CLUSTER, "node2", HistoryEvent.of(Instant.EPOCH, HistoryEvent.STOPPED)))));

        try (RawClient client = server.client()) {
            client.post("/cluster/remove", REMOVE, admin);
            assertThat(client.post("/cluster/events", records, admin).status()).isEqualTo(403);
            assertThat(client.post("/cluster/events", "{\"records\":[{}]}", member)
                            .status())
                    .isEqualTo(400);
            assertThat(client.post("/cluster/events", records, member).status()).isEqualTo(204);

            assertThat(server.eventLog.records).hasSize(2);
            assertThat(client.get("/admin/events", admin).text()).contains("STOPPED", "/cluster/remove");
            assertThat(client.get("/admin/events", "Authorization: Bearer " + Tokens.of("read"))
                            .text())
                    .contains("STOPPED")
                    .doesNotContain("/cluster/remove");
        }
    }
}
