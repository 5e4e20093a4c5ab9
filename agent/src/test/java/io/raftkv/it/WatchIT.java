package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.kv.WatchChange;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.auth.Tokens;
import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.TokenAdministrator;
import io.raftkv.it.cluster.WatchClient;
import io.raftkv.tls.TestAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code GET /watch} on one secured cluster. The steps run in order, and share the cluster and its keys. */
final class WatchIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 7200);
    private static final int WATCHERS = Campaign.scaled(200, 10_000);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<WatchClient> opened = new ArrayList<>();
    private Path authority;
    private SocketFactory tls;

    @AfterEach
    void closeWatchers() throws IOException {
        for (WatchClient watch : opened) {
            watch.close();
        }
        opened.clear();
    }

    @Test
    void shouldDeliverEveryChangeOrEndWithReason() throws IOException {
        start();
        shouldStreamToCurl();
        shouldNotifyWatchersOnFollowerWithoutWaitingForHeartbeat();
        shouldServeManyWatchers();
        shouldEndWatchWhenTokenBecomesInvalid();
        shouldContinueAcrossLeaderChangeAndRestart();
        shouldResetAfterSnapshotInstall();
        shouldEndWhenIsolatedAndRejectRevisionsFromBeforeRecovery();
    }

    private void start() throws IOException {
        TestAuthority signer = TestAuthority.named("prod");
        Path home = cluster.home().toAbsolutePath();
        authority = Files.writeString(home.resolve("ca.pem"), signer.pem());
        Path nodePem =
                Files.writeString(home.resolve("node.pem"), signer.member().pem());
        Http.trust(authority);
        tls = Http.trusting(authority).getSocketFactory();
        cluster.configureNewNodes(node -> node.set("auth.enabled", "true")
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET)
                // Many watchers need the heap that an agent has by default.
                .setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS + " -Xmx" + Campaign.scaled(192, 1024) + "m")
                .set("watch.max_streams", Integer.toString(WATCHERS + 10))
                .set("tls.enabled", "true")
                .set("tls.certificate", nodePem.toString())
                .set("tls.key", nodePem.toString())
                .set("tls.ca", authority.toString())
                .set("wal.segment_size", "64KiB")
                .set("wal.compaction_margin", "0"));
        cluster.voters(3);
    }

    private void shouldStreamToCurl() throws IOException {
        put("curl/a", "1");
        Process curl = new ProcessBuilder(
                        "curl",
                        "-sSN",
                        "--max-time",
                        "60",
                        "--cacert",
                        authority.toString(),
                        "-H",
                        bearer(ADMIN),
                        cluster.awaitFollower().url("/watch?prefix=curl/&initial=true"))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader lines = curl.inputReader(StandardCharsets.UTF_8)) {
            assertThat(lines.readLine()).isEqualTo("{\"reset\":true}");
            assertThat(lines.readLine()).contains("\"key\":\"curl/a\",\"value\":\"1\"");
            assertThat(lines.readLine()).startsWith("{\"revision\":");
            long revision = put("curl/a", "2");
            assertThat(lines.readLine()).startsWith("{\"revision\":" + revision + ",\"changes\":");
        } finally {
            curl.destroyForcibly();
        }
    }

    /** Raft heartbeats are 200 ms apart, so a follower that waited for the next one would miss the 60 ms median. */
    private void shouldNotifyWatchersOnFollowerWithoutWaitingForHeartbeat() throws IOException {
        TestNode leader = cluster.awaitLeader();
        WatchClient watch = watch(cluster.awaitFollower(), ADMIN, "key=prompt");
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < 21; i++) {
            long revision = sendUntilSuccessful(leader, "PUT /keys/prompt", "v").revision();
            long acknowledged = System.nanoTime();
            awaitChange(watch, revision);
            millis.add((System.nanoTime() - acknowledged) / 1_000_000);
        }
        Collections.sort(millis);
        assertThat(millis.get(10)).as("the median of %s ms", millis).isLessThan(60);
    }

    private void shouldServeManyWatchers() throws IOException {
        closeWatchers();
        TestNode leader = cluster.awaitLeader();
        TestNode node = cluster.awaitFollower();
        for (int i = 0; i < WATCHERS; i++) {
            watch(node, ADMIN, "prefix=many/");
        }
        for (int round = 0; round < 5; round++) {
            long begun = System.nanoTime();
            long revision =
                    sendUntilSuccessful(leader, "PUT /keys/many/a", "v" + round).revision();
            for (WatchClient watch : opened) {
                awaitChange(watch, revision);
            }
            System.out.printf(
                    "%d watchers have read a change after %d ms%n", WATCHERS, (System.nanoTime() - begun) / 1_000_000);
        }
        assertThat(node.get("/metrics").text()).contains("raftkv_watch_streams " + WATCHERS + ".0");
        closeWatchers();
        Await.that("all have left", SOON, () -> node.get("/metrics").text().contains("raftkv_watch_streams 0.0"));
    }

    private void shouldEndWatchWhenTokenBecomesInvalid() throws IOException {
        TokenAdministrator tokens = new TokenAdministrator(cluster, ADMIN);
        TestNode node = cluster.awaitFollower();
        Grant grant = new Grant(Role.READ, "app/");
        WatchClient revoked = watch(node, tokens.create("revoked", grant), "prefix=app/");
        WatchClient kept = watch(node, tokens.create("kept", grant), "prefix=app/");
        long expiresMillis = System.currentTimeMillis() + 3000;
        WatchClient expiring = watch(node, tokens.create("brief", grant, expiresMillis), "prefix=app/");

        tokens.change("DELETE /admin/tokens?name=revoked", null);
        long revision = put("app/a", "secret");

        assertThat(revoked.nextNonBookmark().end()).isEqualTo("UNAUTHENTICATED");
        awaitChange(kept, revision);
        assertThat(expiring.end()).isEqualTo("UNAUTHENTICATED");
        assertThat(System.currentTimeMillis()).isBetween(expiresMillis, expiresMillis + 5000);
    }

    private void shouldContinueAcrossLeaderChangeAndRestart() throws IOException {
        TestNode leader = cluster.awaitLeader();
        WatchClient onLeader = watch(leader, ADMIN, "prefix=life/");
        WatchClient onFollower = watch(cluster.awaitFollower(), ADMIN, "prefix=life/");
        long before = put("life/a", "1");
        awaitChange(onLeader, before);

        leader.terminate();
        assertThat(onLeader.end()).isEqualTo("DRAINING");
        long meanwhile = put("life/b", "2");
        awaitChange(onFollower, meanwhile);

        cluster.awaitReady(leader.start());
        WatchLine first = watch(leader, ADMIN, "prefix=life/&after=" + before).next();
        assertThat(first.changes()).extracting(WatchChange::key).containsExactly("life/b");
    }

    private void shouldResetAfterSnapshotInstall() throws IOException {
        TestNode leader = cluster.awaitLeader();
        TestNode behind = cluster.awaitFollower();
        WatchClient plain = watch(behind, ADMIN, "prefix=snapshot/");
        WatchClient withInitialState = watch(behind, ADMIN, "prefix=snapshot/&initial=true");
        assertThat(withInitialState.next().reset()).isTrue();

        behind.pause();
        Await.that("the leader has given up on " + behind.id(), SOON, () -> {
            sendUntilSuccessful(leader, "PUT /keys/filler", "x".repeat(30_000));
            return leader.json("/cluster/nodes").findValuesAsText("status").contains("down");
        });
        long revision = sendUntilSuccessful(leader, "PUT /keys/snapshot/a", "1").revision();
        for (int i = 0; i < 3; i++) {
            sendUntilSuccessful(leader, "PUT /keys/filler", "x".repeat(70_000));
            sendUntilSuccessful(leader, "POST /admin/snapshot", "");
        }
        behind.resume();

        assertThat(plain.nextNonBookmark().end()).isEqualTo("COMPACTED");
        assertThat(withInitialState.nextNonBookmark().reset()).isTrue();
        assertThat(withInitialState.next().changes())
                .extracting(WatchChange::revision)
                .containsExactly(revision);
        // The node may install a second snapshot, so a linearizable read waits until it has caught up.
        sendUntilSuccessful(behind, "GET /keys/snapshot/a", null);
        long later = put("snapshot/b", "2");
        WatchLine line = withInitialState.nextNonBookmark();
        while (line.revision() == null) {
            line = withInitialState.nextNonBookmark();
        }
        assertThat(line.changes()).extracting(WatchChange::key).containsExactly("snapshot/b");
        assertThat(line.revision()).isLessThanOrEqualTo(later);
    }

    private void shouldEndWhenIsolatedAndRejectRevisionsFromBeforeRecovery() throws IOException {
        TestNode survivor = cluster.awaitFollower();
        WatchClient watch = watch(survivor, ADMIN, "prefix=curl/");
        long bookmark = watch.next().revision();
        String clusterId = survivor.json("/version").path("cluster_id").asText();

        cluster.nodes().stream().filter(node -> node != survivor).forEach(TestNode::kill9);
        assertThat(watch.end()).isEqualTo("NO_LEADER");

        survivor.kill9();
        TestNode.Offline recovered = survivor.offline("recover", "--accept-data-loss=" + clusterId);
        assertThat(recovered.exitCode()).as(recovered.text()).isZero();
        cluster.awaitReady(survivor.start());
        JsonNode refusal =
                watch(survivor, ADMIN, "prefix=curl/&after=" + bookmark).refusal();
        assertThat(refusal.path("code").asText()).isEqualTo("COMPACTED");
        assertThat(refusal.path("revision").asLong()).isGreaterThan(bookmark);
        WatchClient withInitialState = watch(survivor, ADMIN, "prefix=curl/&initial=true&after=" + bookmark);
        assertThat(withInitialState.next().reset()).isTrue();
        assertThat(withInitialState.next().changes())
                .extracting(WatchChange::value)
                .containsExactly("2");
    }

    private WatchClient watch(TestNode node, String token, String query) {
        WatchClient watch = Await.until("a watch on " + node.id(), SOON, () -> {
            WatchClient tried = WatchClient.open(tls, SOON, node.url("/watch?" + query), bearer(token));
            if (tried.status() < 500) {
                return tried;
            }
            tried.close();
            return null;
        });
        opened.add(watch);
        return watch;
    }

    /** Skips earlier changes, because a retried write may have been applied twice. */
    private static void awaitChange(WatchClient watch, long revision) throws IOException {
        WatchLine line;
        do {
            line = watch.nextNonBookmark();
            assertThat(line.changes()).as("%s", line).isNotNull();
        } while (line.revision() < revision);
        assertThat(line.changes()).extracting(WatchChange::revision).containsExactly(revision);
    }

    private long put(String key, String value) {
        return sendUntilSuccessful(cluster.awaitLeader(), "PUT /keys/" + key, value)
                .revision();
    }

    private static TestResponse sendUntilSuccessful(TestNode node, String request, String body) {
        return Await.until(request, SOON, () -> {
            TestResponse response = TokenAdministrator.send(node, ADMIN, request, body);
            return response.status() < 300 ? response : null;
        });
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token;
    }
}
