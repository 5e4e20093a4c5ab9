package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a scripted incident on a secured cluster and compares the timeline and the report with the script. */
@Tag("weekly-hosts")
final class LabIncidentIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** A node needs an election timeout and one poll to detect a failure. */
    private static final Duration DETECTION_DELAY = Duration.ofSeconds(5);

    private static final String CURL =
            "curl -sS --cacert /etc/raftkv/tls/ca.pem --oauth2-bearer $(cat /root/billing.token) ";

    @TempDir
    private Path directory;

    private Lab lab;
    private LabOperator operator;
    private final List<ExpectedLine> script = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    private record ExpectedLine(String pattern, Instant earliest, Instant latest) {}

    @BeforeEach
    void createCluster() throws Exception {
        lab = Lab.up(3);
        operator = LabOperator.account(lab, directory, "eva");
        preloadDiskFaults();
        ctl("cluster create node1 node2 node3 --name lab --access secured --yes --package "
                + Lab.built("raftkv-agent_*_amd64.deb"));
        ctl("repo init " + directory.resolve("backups") + " --name main");
        Path token = directory.resolve("billing.token");
        ctl("token create billing --write orders/ --out " + token);
        lab.require("push", "node3", token.toString(), "/root");
        request("-f -X PUT -d paid 'https://node1:8080/keys/orders/[1-200]'");
        ctl("backup create");
    }

    @AfterEach
    void stopLab() throws Exception {
        lab.close();
    }

    private void preloadDiskFaults() throws Exception {
        String library = directory.resolve("badfs.so").toString();
        lab.require(
                "exec", "lan", "gcc -shared -fPIC -o " + library + " " + Lab.PROJECT + "/packaging/lab/badfs.c -ldl");
        lab.require("push", "node1", library, "/usr/lib");
        lab.require("exec", "node1", """
                mkdir -p /etc/systemd/system/raftkv.service.d
                cat >/etc/systemd/system/raftkv.service.d/badfs.conf <<END
                [Service]
                Environment=LD_PRELOAD=/usr/lib/badfs.so BADFS_DIR=/var/lib/raftkv BADFS_TRIGGER=/etc/raftkv/bad
                END
                """);
    }

    @Test
    void shouldRecordEveryStepInOrderAndNameWhatIsMissing() throws Exception {
        Instant start = Instant.now();
        slowDownTheLeadersDisk();
        deleteAndRepair();
        loseTwoNodesAndRecover();

        String wholeTimeline = ctl("timeline");
        String report = operator.expect(ExitCode.UNHEALTHY, "report");
        System.out.println(wholeTimeline + report);
        softly.assertThat(wholeTimeline).contains("node2, node3 joined").doesNotContain("respond", "failed");
        checkTimeline(Json.mapper().readTree(ctl("timeline -o json --since " + start)));
        softly.assertThat(report.replaceAll("\\s+", " "))
                .contains(
                        "DUE Errors",
                        "- the cluster lost quorum (node2, node3",
                        "- node1 had a slow disk",
                        "- billing at 198.18.79.13 deleted 200 keys",
                        "not checked: node2, node3: records outside the event log",
                        "- no recovery kit has been created",
                        "later Recovery rehearsal",
                        "2 incidents recorded")
                .doesNotContain("orders/");
        softly.assertAll();
    }

    private void slowDownTheLeadersDisk() throws Exception {
        Instant start = Instant.now();
        lab.require("exec", "node1", "echo 300 >/etc/raftkv/bad.slow");
        expectTimelineLine("node1 had a slow disk: most WAL fsyncs took over 100 ms", start, DETECTION_DELAY);
        writeUntil(HistoryEvent.FSYNC_SLOW);
        Process load = lab.start(
                directory.resolve("load.out"),
                "exec",
                "node3",
                "until test -e /root/stop; do " + CURL + "-X PUT -d paid 'https://node1:8080/keys/orders/[1-3]'; done");
        String diagnosis = operator.ctl("doctor").output();
        lab.require("exec", "node3", "touch /root/stop");
        assertThat(load.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        softly.assertThat(diagnosis).containsPattern("(?s)fsync latency is.{0,200}since:? +\\d\\d:\\d\\d");
        lab.require("exec", "node1", "rm /etc/raftkv/bad.slow");
        writeUntil(HistoryEvent.FSYNC_NORMAL);
    }

    private void deleteAndRepair() throws Exception {
        Instant start = Instant.now();
        request("-f -X DELETE 'https://node2:8080/keys/orders/[1-200]'");
        expectTimelineLine("billing at 198.18.79.13 deleted 200 keys in 200 requests", start, Duration.ZERO);
        assertThat(ctl("kv list -o name")).doesNotContain("orders/");

        String history = ctl("kv history --prefix orders/ --limit 5");
        scripted(
                find("kv undo --prefix .*", history) + " --yes",
                "eva@.*: kv undo --prefix orders/ --since-index \\d+ --until-index \\d+");
        softly.assertThat(operator.keys()).hasSize(200);

        softly.assertThat(ctl("timeline --verbose --since " + start))
                .containsSubsequence("deleted 200 keys", "kv history (data export)", "kv undo")
                .doesNotContain(": backup");
    }

    /** The survivor is a follower, so the last leader's events remain only in the event log. */
    private void loseTwoNodesAndRecover() throws Exception {
        scripted("leader transfer --to node2 --yes", "eva@.*: leader transfer.*; node2 became leader");
        Await.that(
                "node1 has the new leader's event",
                TIMEOUT,
                () -> lab.run("exec", "node1", "grep -qaE 'node2.,.event.{30,50}LEADER_WON' /var/lib/raftkv/*.wal")
                                .status()
                        == 0);
        Instant start = Instant.now();
        lab.require("crash", "node3");
        lab.require("crash", "node2");
        expectTimelineLine(
                "the cluster lost quorum \\(node2, node3 went down .*; node1 resumed service in a new epoch",
                start,
                DETECTION_DELAY);
        Await.that("node1 has no leader", TIMEOUT, () -> hasRecorded(HistoryEvent.NO_LEADER));
        String duringOutage = operator.expect(ExitCode.PARTIAL, "timeline");
        softly.assertThat(duringOutage).contains("ongoing  node1 had no leader and no contact with node2, node3");

        String consent = find("--accept-data-loss=[0-9a-f-]+", ctl("recover quorum --dry-run"));
        Instant recovery = Instant.now();
        scripted(
                "recover quorum --lost node2,node3 --yes " + consent,
                "eva@.*: recover quorum .*; restarted node1 in the new epoch \\d+");
        expectTimelineLine("node1 became leader, replacing node2 .*", recovery, Duration.ZERO);
    }

    private void checkTimeline(JsonNode timeline) {
        // The load starts in the same second as the slow disk, so its line has no fixed position.
        List<JsonNode> entries = new ArrayList<>();
        timeline.path("entries").forEach(entries::add);
        softly.assertThat(entries.removeIf(
                        entry -> entry.path("text").asText().startsWith("billing at 198.18.79.13 overwrote")))
                .as("the load is attributed")
                .isTrue();
        softly.assertThat(entries).hasSameSizeAs(script);
        for (int i = 0; i < Math.min(script.size(), entries.size()); i++) {
            ExpectedLine expected = script.get(i);
            softly.assertThat(entries.get(i).path("text").asText()).matches(expected.pattern());
            softly.assertThat(Instant.parse(entries.get(i).path("time").asText()))
                    .as(expected.pattern())
                    .isBetween(expected.earliest(), expected.latest());
        }
        softly.assertThat(timeline.path("missing").findValuesAsText("source")).containsExactly("node2", "node3");
    }

    private void writeUntil(String event) throws Exception {
        Await.that(event, TIMEOUT, () -> {
            request("-f --rate 5/s -X PUT -d paid 'https://node1:8080/keys/orders/[1-5]'");
            return hasRecorded(event);
        });
    }

    private boolean hasRecorded(String event) throws Exception {
        return lab.run("exec", "node1", "grep -q " + event + " /var/cache/raftkv/history")
                        .status()
                == 0;
    }

    private String scripted(String command, String pattern) throws Exception {
        Instant start = Instant.now();
        String output = ctl(command);
        expectTimelineLine(pattern, start, Duration.ZERO);
        return output;
    }

    private void expectTimelineLine(String pattern, Instant start, Duration delay) {
        script.add(new ExpectedLine(pattern, start, Instant.now().plus(delay)));
    }

    private String ctl(String command) throws Exception {
        return operator.succeed(command.split(" "));
    }

    /** Sends requests as the application, which runs on node3's host. */
    private void request(String arguments) throws Exception {
        lab.require("exec", "node3", CURL + arguments);
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group();
    }
}
