package io.raftkv.ctl.feature.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.ctl.testing.NoOpStep;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SupportBundleCommandTest {
    @TempDir
    private Path home;

    @TempDir
    private Path out;

    @Test
    void shouldListPartsUnavailableFromStoppedNodesOrWithoutInventory() throws Exception {
        Path archive = out.resolve("b.tar.gz");
        try (FakeCluster cluster = FakeCluster.of(2)) {
            cluster.node(1).configure("auth.jwt_secret", "***a1b2", "file", false);
            cluster.node(2).stop();

            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("support", "bundle", archive.toString());

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.PARTIAL);
            assertThat(out.toFile().list()).containsExactly("b.tar.gz");
            assertThat(Files.getPosixFilePermissions(archive)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            UnpackedBundle bundle = UnpackedBundle.of(archive);
            assertThat(bundle.files().keySet()).startsWith("README.txt", "status.txt", "doctor.txt");
            assertThat(List.of(run.out(), bundle.text("README.txt")))
                    .allSatisfy(text -> assertThat(text)
                            .contains(
                                    "node1: service.json, agent.log: the node is not in the context's inventory",
                                    "node2: version.json, health.json",
                                    "Excluded"));
            assertThat(bundle.text("nodes/node1/version.json")).contains("1.0.0");
            assertThat(bundle.text("nodes/node1/config.json"))
                    .contains("auth.jwt_secret")
                    .doesNotContain("a1b2");
        }
    }

    @Test
    void shouldOutlineTheOperationsOfThisContextWithoutTheirFreeText() throws Exception {
        leaveFailedOperation("endpoints", "aaaa");
        leaveFailedOperation("elsewhere", "bbbb");
        Path archive = out.resolve("b.tar.gz");
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.with(home).endpoints(cluster.endpoints()).run("support", "bundle", archive.toString());
        }

        UnpackedBundle bundle = UnpackedBundle.of(archive);
        assertThat(bundle.text("operations.jsonl"))
                .contains("aaaa", "\"name\":\"node1: unpack ***\",\"state\":\"failed\"")
                .doesNotContain("bbbb");
        bundle.assertWithout("payroll-of-eva");
    }

    @Test
    void shouldSuggestALongerTimeoutIfPartsTimedOut() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1);
                ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CtlRun run = CtlRun.with(home)
                    .endpoints(cluster.endpoints() + ",http://127.0.0.1:" + unresponsive.getLocalPort())
                    .run("support", "bundle", out.toString(), "--timeout", "300ms");

            assertThat(run.out()).contains("repeat the command with --timeout 3m");
        }
    }

    private void leaveFailedOperation(String context, String id) throws IOException {
        Procedure procedure = new Procedure(
                "restore",
                "Restore payroll-of-eva",
                context,
                Optional.empty(),
                Json.mapper().createObjectNode().put("archive", "payroll-of-eva"),
                List.of(new NoOpStep("node1: unpack payroll-of-eva")),
                List.of());
        try (LockedOperation open = OperationRunner.store(Map.of("HOME", home.toString()))
                .begin(procedure, id, context, OperatorIdentity.of(Map.of()), "1.1.0")) {
            open.append(new JournalRecord.Intended(1, 1));
            open.append(new JournalRecord.Failed(1, "no payroll-of-eva", 1, 2));
        }
    }

    /** Simulates a journalctl version that returns the oldest lines if it is given both a time and a line count. */
    @Test
    void shouldKeepNewestLinesOfLongJournal() throws Exception {
        FakeHosts hosts = FakeHosts.in(home.resolve("hosts"));
        hosts.start(1, "active");
        hosts.program("bin/journalctl", """
                #!/bin/sh
                case "$*" in *--since*) seq 1 20000 ;; *) seq 10001 30000 ;; esac
                """);
        Path archive = out.resolve("b.tar.gz");
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup ctl = CtlRun.with(home).environment(HostConnector.SSH_PROGRAM, hosts.ssh());
            ctl.run("context", "add", "prod", "--node", "id=node1,ssh=host1,http=" + cluster.endpoints());

            assertThat(ctl.run("support", "bundle", archive.toString(), "--context", "prod")
                            .out())
                    .contains("truncated to the newest lines: nodes/node1/agent.log");
        }
        assertThat(UnpackedBundle.of(archive).text("nodes/node1/agent.log"))
                .startsWith("10001\n")
                .endsWith("\n30000\n");
    }

    @Test
    void shouldRejectInvalidPathOrTimeWithoutSendingRequests() throws IOException {
        Path taken = Files.writeString(out.resolve("taken.tar.gz"), "mine");
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup ctl = CtlRun.with(home).endpoints(cluster.endpoints());

            assertThat(ctl.run("support", "bundle", taken.toString()).err()).contains("it already exists");
            assertThat(ctl.run("support", "bundle", out + "/b.zip").err()).contains("does not end in .tar.gz");
            assertThat(ctl.run("support", "bundle", out + "/no/b.tgz").err()).contains("no such file or directory");
            assertThat(ctl.run("support", "bundle", out.toString(), "--since", "2999-01-01 00:00")
                            .code())
                    .isEqualTo(ExitCode.USAGE);
            assertThat(cluster.node(1).requests()).isEmpty();
        }
        assertThat(out.toFile().list()).containsExactly("taken.tar.gz");
    }

    @Test
    void shouldNotOverwriteConcurrentlyCreatedFile() throws IOException {
        Path archive = out.resolve("b.tar.gz");
        try (BundleArchiveWriter file = BundleArchiveWriter.prepare(archive, "prod", Instant.EPOCH)) {
            Files.writeString(archive, "mine");

            assertThatThrownBy(() -> file.write(Map.of("README.txt", "")))
                    .isInstanceOf(CtlException.class)
                    .hasMessageEndingWith("it already exists");
        }
        assertThat(archive).hasContent("mine");
        assertThat(out.toFile().list()).containsExactly("b.tar.gz");
    }

    /** No part produces output until all parts have started, so sequential collection would return nothing. */
    @Test
    void shouldCollectPartsInParallelAndKeepPartialOutputOnTimeout() {
        int count = 40;
        CountDownLatch begun = new CountDownLatch(count);
        BundlePart hanging = BundlePart.local("agent.log", partBuffer -> {
            try {
                begun.countDown();
                begun.await();
                partBuffer.appendText("first line");
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        });

        assertThat(CollectedPart.collectAll(Collections.nCopies(count, hanging), Duration.ofSeconds(1)))
                .hasSize(count)
                .containsOnly(new CollectedPart(
                        hanging, "first line\n", false, Optional.of("not finished within 1.0s"), true));
    }

    @Test
    void shouldKeepTheNewestLinesOfAPartThatIsTooLarge() {
        PartBuffer partBuffer = new PartBuffer();
        partBuffer.appendText("oldest");
        Collections.nCopies(PartBuffer.BYTES_MAX >> 16, "x".repeat(1 << 16)).forEach(partBuffer::appendText);
        partBuffer.appendText("newest \u001b[2J");

        assertThat(partBuffer.isTruncated()).isTrue();
        assertThat(partBuffer.toString())
                .hasSizeLessThanOrEqualTo(PartBuffer.BYTES_MAX)
                .startsWith("x")
                .endsWith("newest \\u001B[2J\n");
    }

    @Test
    void shouldGiveEachNodeUniqueSanitizedDirectory() {
        Set<String> taken = new HashSet<>();

        assertThat(Stream.of("node1", "../up", "knoten ä", "knoten ö", "n".repeat(200))
                        .map(id -> NodeBundleParts.directory(id, taken)))
                .containsExactly(
                        "nodes/node1/",
                        "nodes/_._up/",
                        "nodes/knoten_/",
                        "nodes/knoten_-2/",
                        "nodes/" + "n".repeat(32) + "/");
    }
}
