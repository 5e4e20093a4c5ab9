package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.StopCause;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.Diagnosis;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.Situation;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import io.raftkv.ctl.service.history.NodeHistory;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each check reports its fault, and reports nothing just below its threshold. */
final class DoctorChecksTest {
    private static final Path PAGES = Path.of("../runbooks");

    /** The metrics of a busy, healthy agent. */
    private static final String HEALTHY = """
            # HELP raftkv_wal_segments_total Segments.
            raftkv_wal_segments_total 3.0
            raftkv_wal_size_bytes 1.2E7
            raftkv_raft_log_entries_total 9000.0
            kvstore_cache_max_entries 10000.0
            raftkv_wal_errors_total{op="read",kind="torn_tail"} 1.0
            raftkv_snapshots_total{result="failure",trigger="auto"} 0.0
            raftkv_scrub_errors_total 0.0
            raftkv_hang_timestamp_seconds 0.0
            raftkv_snapshot_last_success_timestamp_seconds 1.7E9
            raftkv_snapshot_last_failure_timestamp_seconds 1.6E9
            raftkv_raft_proposals_failed_total{reason="not_leader"} 7000.0
            raftkv_raft_proposals_failed_total{reason="timeout"} 0.0
            kvstore_storage_operations_total{operation="get",status="cache_hit"} 900.0
            kvstore_storage_operations_total{operation="get",status="cache_miss"} 100.0
            kvstore_storage_operation_duration_seconds_bucket{operation="put",le="0.01"} 995.0
            kvstore_storage_operation_duration_seconds_bucket{operation="put",le="0.1"} 1000.0
            kvstore_storage_operation_duration_seconds_bucket{operation="put",le="0.5"} 1000.0
            kvstore_storage_operation_duration_seconds_bucket{operation="put",le="+Inf"} 1000.0
            raftkv_wal_fsync_duration_seconds_sum 4.0
            raftkv_wal_fsync_duration_seconds_count 1000.0
            jvm_memory_max_bytes{area="heap"} 1.0E9
            """;

    private static NodeFacts node(boolean up, String metrics, Map<String, String> host, ServiceState service) {
        Optional<MetricsSample> sample = Optional.of(metrics).map(MetricsSample::parse);
        return new NodeFacts(
                status("node1", up),
                up ? sample : Optional.empty(),
                up ? sample : Optional.empty(),
                Optional.empty(),
                Optional.of(new ServiceStatus(service, Optional.empty(), "failed (Result: exit-code)")),
                Optional.empty(),
                Optional.of(hostFacts(host, 0, 0.01)));
    }

    /** @param problems the problems that the agent reports in its health response */
    private static NodeStatus status(String id, boolean up, HealthProblem... problems) {
        return new NodeStatus(
                id,
                "follower",
                "Voter",
                up ? "up" : "down",
                "1.1.0",
                1L,
                0L,
                1L,
                1,
                1,
                1L,
                1L,
                1L,
                1L,
                3600L,
                "1",
                false,
                up,
                up,
                "node1:7000",
                "http://node1:8080",
                null,
                List.of(problems),
                null);
    }

    /** The thresholds are 14 days and 2 days, but at most a sixth and a twelfth of the validity period. */
    @Test
    void shouldCapCertificateThresholdsAtAShareOfTheValidity() {
        assertThat(certificateFindings(24, 7)).isEmpty();
        assertThat(certificateFindings(24, 3)).containsExactly(FindingSeverity.WARNING);
        assertThat(certificateFindings(24, 1)).containsExactly(FindingSeverity.FAILURE);
        assertThat(certificateFindings(24, -1)).containsExactly(FindingSeverity.FAILURE);
        assertThat(certificateFindings(365 * 24, 15 * 24)).isEmpty();
        assertThat(certificateFindings(365 * 24, 13 * 24)).containsExactly(FindingSeverity.WARNING);
        assertThat(certificateFindings(365 * 24, 47)).containsExactly(FindingSeverity.FAILURE);
    }

    @Test
    void shouldWarnAboutAnEtcdClientsCertificateAndCaWithTheirOwnRemedies() {
        Map.of("etcd.client", "restart the client", "etcd.client_ca", "replace the CA")
                .forEach((file, remedy) -> {
                    assertThat(certificateFindings(file, 365 * 24, 15 * 24)).isEmpty();
                    assertThat(certificateFindings(file, 365 * 24, 1))
                            .singleElement()
                            .satisfies(found -> {
                                assertThat(found.finding().code()).isEqualTo("CERTIFICATE");
                                assertThat(found.finding().severity()).isEqualTo(FindingSeverity.WARNING);
                                assertThat(found.remedy()).contains(remedy).doesNotContain("tls renew");
                            });
                });
    }

    private static List<FindingSeverity> certificateFindings(long validityHours, long remainingHours) {
        return certificateFindings("node.pem", validityHours, remainingHours).stream()
                .map(doctorFinding -> doctorFinding.finding().severity())
                .toList();
    }

    private static List<DoctorFinding> certificateFindings(String file, long validityHours, long remainingHours) {
        long notAfter = Instant.now().getEpochSecond() + remainingHours * 3600;
        String metrics = HEALTHY + """
                raftkv_tls_certificate_not_before_timestamp_seconds{file="%s"} %d
                raftkv_tls_certificate_not_after_timestamp_seconds{file="%s"} %d
                """.formatted(file, notAfter - validityHours * 3600, file, notAfter);
        return AgentChecks.of(null, node(true, metrics, Map.of(), ServiceState.RUNNING));
    }

    private static HostFacts hostFacts(Map<String, String> facts, double ahead, double error) {
        return new HostFacts(facts, ahead, error, line -> "ssh node1 " + line);
    }

    /** Returns the finding codes after one replacement in {@link #HEALTHY}. */
    private static List<String> codesWith(String find, String replacement) {
        assertThat(HEALTHY).contains(find);
        NodeFacts facts = node(true, HEALTHY.replace(find, replacement), Map.of(), ServiceState.RUNNING);
        return codes(AgentChecks.of(null, facts));
    }

    private static List<String> codes(List<DoctorFinding> findings) {
        assertThat(findings)
                .allSatisfy(doctorFinding -> assertThat(Files.exists(PAGES.resolve(doctorFinding.page() + ".md"))
                                || Files.exists(PAGES.resolve("alerts/" + doctorFinding.page() + ".md")))
                        .as("page %s", doctorFinding.page())
                        .isTrue());
        return findings.stream().map(DoctorFinding::code).toList();
    }

    @Test
    void shouldFindNothingWrongWithAHealthyNode() {
        assertThat(codesWith("segments_total 3.0", "segments_total 100.0")).isEmpty(); // at the limit
    }

    @Test
    void shouldDistinguishSlowLeaderNetworkFromSlowFollowerNetwork() {
        assertThat(roundTrips(0.002, 0.1)).isEmpty();
        assertThat(roundTrips(0.002, 0.4)).singleElement().satisfies(slow -> {
            assertThat(slow.code()).isEqualTo("SLOW_NETWORK");
            assertThat(slow.node()).isEqualTo("node3");
        });
        assertThat(roundTrips(0.4, 0.4))
                .singleElement()
                .satisfies(slow -> assertThat(slow.remedy()).isEqualTo("raftkvctl leader transfer"));
    }

    private static List<DoctorFinding> roundTrips(double node2, double node3) {
        String heartbeats = """
                raftkv_raft_peer_heartbeats_total{peer="node2"} 10.0
                raftkv_raft_peer_heartbeats_total{peer="node3"} 10.0
                raftkv_raft_peer_heartbeat_seconds_total{peer="node2"} %s
                raftkv_raft_peer_heartbeat_seconds_total{peer="node3"} %s
                """.formatted(10 * node2, 10 * node3);
        return AgentChecks.of(null, node(true, HEALTHY + heartbeats, Map.of(), ServiceState.RUNNING));
    }

    @Test
    void shouldDetectEachFaultInAgentMetrics() {
        assertThat(codesWith("segments_total 3.0", "segments_total 101.0")).containsExactly("LOG_SEGMENTS");
        assertThat(codesWith("fsync_duration_seconds_sum 4.0", "fsync_duration_seconds_sum 300.0"))
                .containsExactly("SLOW_DISK");
        assertThat(codesWith("bytes 1.2E7", "bytes 1.2E10")).containsExactly("LOG_SIZE");
        assertThat(codesWith("entries_total 9000.0", "entries_total 50001.0")).containsExactly("LOG_ENTRIES");
        assertThat(codesWith("last_failure_timestamp_seconds 1.6E9", "last_failure_timestamp_seconds 1.701E9"))
                .containsExactly("SNAPSHOTS_FAIL");
        assertThat(codesWith("scrub_errors_total 0.0", "scrub_errors_total 1.0"))
                .containsExactly("SNAPSHOT_DAMAGED");
        assertThat(codesWith(
                        "raftkv_scrub_errors_total 0.0",
                        "kvstore_http_top_client_connections{address=\"10.0.0.9\"} 5000.0"))
                .containsExactly("CONNECTION_LIMIT");
        long now = System.currentTimeMillis() / 1000;
        assertThat(codesWith("hang_timestamp_seconds 0.0", "hang_timestamp_seconds " + (now - 100_000)))
                .isEmpty();
        assertThat(codesWith("hang_timestamp_seconds 0.0", "hang_timestamp_seconds " + (now - 60)))
                .containsExactly("HUNG");
        String throttled = "raftkv_snapshot_last_throttle_timestamp_seconds ";
        assertThat(codesWith("raftkv_scrub_errors_total 0.0", throttled + (now - 600)))
                .isEmpty();
        assertThat(codesWith("raftkv_scrub_errors_total 0.0", throttled + now)).containsExactly("WRITES_THROTTLED");
        assertThat(codesWith("\"timeout\"} 0.0", "\"timeout\"} 1.0")).containsExactly("WRITES_FAIL");
        assertThat(codesWith("\"cache_hit\"} 900.0", "\"cache_hit\"} 10.0")).isEmpty(); // too few reads to judge
        assertThat(codesWith("\"cache_miss\"} 100.0", "\"cache_miss\"} 9000.0")).containsExactly("CACHE_HIT_RATE");
        assertThat(codesWith("le=\"0.1\"} 1000.0", "le=\"0.1\"} 980.0")).isEmpty(); // 99.5 % within 10 ms
    }

    @Test
    void shouldReportWriteLatency() {
        String slow = HEALTHY.replace("le=\"0.01\"} 995.0", "le=\"0.01\"} 100.0")
                .replace("le=\"0.1\"} 1000.0", "le=\"0.1\"} 980.0");
        List<DoctorFinding> findings = AgentChecks.of(null, node(true, slow, Map.of(), ServiceState.RUNNING));

        assertThat(codes(findings)).containsExactly("WRITE_LATENCY");
        assertThat(findings.get(0).evidence()).isEqualTo("p99 write latency is up to 500ms");
    }

    /** An overloaded host delays everything, even if its disk and agent are healthy. */
    @Test
    void shouldNotReportAgentLatencyOnOverloadedHost() {
        String slow = HEALTHY.replace("le=\"0.01\"} 995.0", "le=\"0.01\"} 100.0")
                .replace("le=\"0.1\"} 1000.0", "le=\"0.1\"} 980.0");
        NodeFacts busy = node(true, slow, Map.of("load", "9"), ServiceState.RUNNING);

        assertThat(AgentChecks.of(null, busy)).isEmpty();
        assertThat(new ClusterFacts(null, List.of(busy), Optional.empty(), List.of(), Map.of(), List.of()).remarks())
                .hasSize(1);
    }

    /** Both sides report a difference between replicas, and only one of them is wrong. */
    @Test
    void shouldFlagOnlyReplicaThatDivergesFromMajority() {
        String right = "58db17fbc7ca05432ebab70cdf390c12";
        String wrong = "58db17fbc7ca05442ebab70cdf390c13";
        Function<String, HealthProblem> report = id -> new HealthProblem(
                HealthProblem.REPLICAS_DIFFER,
                "differ",
                null,
                Map.of("index", "1000", "hash." + id, right, "hash.node3", wrong));
        List<NodeStatus> nodes = List.of(
                status("node1", true, report.apply("node1")),
                status("node2", true, report.apply("node2")),
                status("node3", true, new HealthProblem(HealthProblem.DIVERGED, "diverged", null, Map.of())));

        List<DoctorFinding> findings = DivergenceCheck.of(cluster(nodes));

        assertThat(codes(findings)).containsExactly("DATA_DIFFERS");
        assertThat(findings.get(0).remedy()).isEqualTo("raftkvctl replace node3");

        DoctorFinding undecided = DivergenceCheck.of(cluster(List.of(nodes.get(0), status("node3", true))))
                .get(0);
        assertThat(undecided.node()).isNull();
        assertThat(undecided.remedy()).startsWith("raftkvctl node drain node3 ");
    }

    @Test
    void shouldReportPartlySecuredCluster() {
        assertThat(SettingsChecks.checkPartlySecured(
                        List.of(nodeWith("tls.plain", "refused"), nodeWith("auth.anonymous", "none"))))
                .isEmpty();
        assertThat(SettingsChecks.checkPartlySecured(List.of(nodeWith("raft.tls.plain", "accepted")))
                        .map(DoctorFinding::evidence))
                .contains("the cluster is only partly secured: raft.tls.plain: accepted on node1");
    }

    private static NodeFacts nodeWith(String key, String value) {
        ConfigResponse config = new ConfigResponse(
                "node1", null, List.of(new ReportedSetting(key, value, "file", null, false)), List.of());
        return new NodeFacts(
                status("node1", true),
                Optional.empty(),
                Optional.empty(),
                Optional.of(config),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static ClusterStatus cluster(List<NodeStatus> nodes) {
        return new ClusterStatus(
                "lab",
                null,
                null,
                ClusterVerdict.DEGRADED,
                "node1",
                1L,
                nodes.size(),
                0,
                nodes,
                List.of(),
                ContextDrift.NONE,
                null);
    }

    /** While systemd is restarting a service, only the earlier failures reveal a crash loop. */
    @Test
    void shouldDistinguishCrashLoopFromStartup() {
        ExitReason refusal = new ExitReason(
                StopCause.DATA_UNUSABLE,
                "",
                Optional.empty(),
                "node1 runs on an old copy of its data",
                Optional.of("run raftkvctl replace node1: it receives it anew"));
        for (int restarts : new int[] {0, 2}) {
            NodeFacts facts = new NodeFacts(
                    status("node1", false),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(new ServiceStatus(ServiceState.STARTING, Optional.of(7L), "activating")),
                    Optional.of(refusal),
                    Optional.of(hostFacts(Map.of("NRestarts", "" + restarts), 0, 0.01)));
            assertThat(facts.isStarting()).isEqualTo(restarts == 0);
        }
    }

    @Test
    void shouldDetectHostProblems() {
        Map<String, String> healthy =
                Map.of("inodes", "40", "NRestarts", "0", "User", "raftkv", "MemoryMax", "infinity");
        assertThat(codes(HostChecks.of(null, node(true, HEALTHY, healthy, ServiceState.RUNNING))))
                .isEmpty();

        Map<String, String> faulty = Map.of(
                "old1",
                "86400 3000000 /var/lib/raftkv.backup.1",
                "inodes",
                "95",
                "NRestarts",
                "7",
                "uptime",
                "500",
                "ActiveEnterTimestampMonotonic",
                "380000000",
                "MemoryMax",
                "1100000000",
                "disk_error",
                "blk_update_request: I/O error, dev sda");
        assertThat(codes(HostChecks.of(null, node(true, HEALTHY, faulty, ServiceState.RUNNING))))
                .containsExactly("OLD_DATA", "DISK_ERRORS", "INODES", "RESTARTS", "MEMORY_LIMIT");
    }

    @Test
    void shouldReportTheNamesThatAHostCannotResolve(@TempDir Path host) throws Exception {
        install(host, "getent", "[ \"$2\" = node1 ] || exit 2");

        assertThat(inspect(host, "node1")).isEmpty();
        assertThat(inspect(host, "node3 node1 node2")).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("NAME_RESOLUTION");
            assertThat(finding.evidence()).endsWith("cannot resolve node2, node3");
            assertThat(finding.remedy()).contains("/etc/hosts", "ssh node1 getent ahosts node2");
        });
    }

    /** This process plays the agent, and a mapped file its JVM. */
    @Test
    void shouldAdviseARestartOnceTheRunningJvmHasBeenReplaced(@TempDir Path host) throws Exception {
        install(
                host,
                "systemctl",
                "[ \"$2\" != --property=MainPID ] || echo "
                        + ProcessHandle.current().pid());
        Path library = Files.writeString(host.resolve("libjvm.so"), "old");
        try (FileChannel file = FileChannel.open(library)) {
            ByteBuffer mapping = file.map(FileChannel.MapMode.READ_ONLY, 0, 1);
            assertThat(inspect(host, "")).isEmpty();

            Files.delete(library);
            Files.writeString(library, "new");

            assertThat(inspect(host, ""))
                    .extracting(DoctorFinding::code, DoctorFinding::remedy)
                    .containsExactly(tuple("JAVA_UPDATED", "raftkvctl node restart node1"));
            Reference.reachabilityFence(mapping);
        }
    }

    private static void install(Path directory, String program, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(program), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs the real script with the programs in the directory, and checks the facts that it prints. */
    private static List<DoctorFinding> inspect(Path programs, String names) throws IOException {
        ProcessBuilder script = new ProcessBuilder(
                "sh", "-c", ShellScript.load("host-facts.sh"), "inspect", programs + "/data", "raftkv-absent", names);
        script.environment().merge("PATH", programs.toString(), (path, first) -> first + ":" + path);
        try (BufferedReader output = script.start().inputReader()) {
            Map<String, String> facts = output.lines()
                    .map(line -> line.split("=", 2))
                    .collect(Collectors.toMap(fact -> fact[0], fact -> fact[1]));
            return HostChecks.of(null, node(true, HEALTHY, facts, ServiceState.RUNNING));
        }
    }

    @Test
    void shouldNameTheServiceThatHasThePortOfAStartingNodeButNotTheAgentItself() {
        Map<String, String> nginx = Map.of("listener", "8080 4711 nginx", "listener_unit", "nginx.service");

        assertThat(nodeFindings(node(false, HEALTHY, nginx, ServiceState.STARTING))
                        .get(0)
                        .remedy())
                .contains("systemctl stop nginx.service");
        assertThat(nodeFindings(starting(Map.of("listener", "7000 7 java"), Optional.empty())))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "FILE_UNREADABLE | /tls/node.pem | chgrp raftkv /tls/node.pem",
                "FILE_UNREADABLE | /etc/raftkv/tls/ca.pem | chmod -R g+rX /etc/raftkv/tls;",
                "CERTIFICATE_EXPIRED | /tls/node.pem | raftkvctl tls renew node1",
                "BAD_CONFIG | /etc/raftkv/config.yaml:49 | or the file that it names"
            })
    void shouldRepairAnUnusableFileInsteadOfTheSettingThatNamesIt(StopCause cause, String file, String remedy) {
        ExitReason exit = exit(cause, file);
        NodeFacts facts = starting(Map.of("User", "raftkv", "NRestarts", "1"), Optional.of(exit));

        assertThat(nodeFindings(facts).get(0).remedy()).contains(remedy);
    }

    @Test
    void shouldNameTheProcessWhoseDeletedFileFillsTheDiskOfAStoppedNode() {
        NodeFacts facts = node(
                false, HEALTHY, Map.of("free", "0", "deleted_blocks", "4096", "deleted_by", "77"), ServiceState.FAILED);

        assertThat(HostChecks.checkDiskSpace(facts, cluster(List.of(facts.status())))
                        .orElseThrow()
                        .remedy())
                .startsWith("free 2.0MiB of disk space by restarting process 77");
    }

    @Test
    void shouldMentionADisabledServiceAndARecentExitForADiskError() {
        String metrics =
                "raftkv_disk_failure_timestamp_seconds " + (Instant.now().getEpochSecond() - 60) + "\n";

        assertThat(node(true, metrics, Map.of("UnitFileState", "disabled"), ServiceState.RUNNING)
                        .remarks()
                        .toString())
                .contains("systemctl enable raftkv", "because of a disk error");
        assertThat(node(true, HEALTHY, Map.of("UnitFileState", "enabled"), ServiceState.RUNNING)
                        .remarks())
                .isEmpty();
    }

    private static NodeFacts starting(Map<String, String> host, Optional<ExitReason> exit) {
        return new NodeFacts(
                status("node1", false),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new ServiceStatus(ServiceState.STARTING, Optional.of(7L), "activating")),
                exit,
                Optional.of(hostFacts(host, 0, 0.01)));
    }

    @Test
    void shouldDetectPortConflictOfFailedNode() {
        NodeFacts facts = node(false, HEALTHY, Map.of("listener", "8080 4711 nginx"), ServiceState.FAILED);

        List<DoctorFinding> findings = nodeFindings(facts);

        assertThat(codes(findings)).containsExactly("PORT_TAKEN");
        assertThat(findings.get(0).evidence()).contains("8080", "nginx");
    }

    private static Invocation invocation(Path directory) throws IOException {
        Path contexts = Files.writeString(directory.resolve("contexts.yaml"), """
                current_context: lab
                contexts:
                - name: lab
                  nodes: [{id: node1, http: "http://node1:8080"}]
                """);
        return new Invocation(null, new GlobalOptions(), Map.of("RAFTKVCTL_CONFIG", contexts.toString()), null);
    }

    /** Each {@code old} fact has a directory's age in seconds, its size in KiB and its path. */
    @Test
    void shouldListOldDirectoriesAndAdviseABackupBeforeDeletingOne() {
        Map<String, String> host =
                Map.of("old1", "864000 2048 /srv/my data.backup.1", "old2", "7200 1024 /srv/my data.removed.2");

        DoctorFinding old = HostChecks.of(null, node(true, HEALTHY, host, ServiceState.RUNNING))
                .get(0);

        assertThat(old.evidence()).contains(".backup.1 (2.0MiB, 10d old)", ".removed.2 (1.0MiB, 2h old)");
        assertThat(old.remedy())
                .startsWith(
                        "ssh node1 raftkv-agent offline backup --whole-log '/srv/my data.backup.1' - >set-aside.tar.gz && raftkvctl backup verify");
    }

    @Test
    void shouldNotOfferStartThatWouldFail() {
        NodeFacts masked = node(false, HEALTHY, Map.of("LoadState", "masked"), ServiceState.STOPPED);
        ExitReason reason = exit(StopCause.BAD_CONFIG, "/etc/raftkv/config.yaml:14");
        NodeFacts misconfigured = new NodeFacts(
                masked.status(),
                masked.metrics(),
                masked.recent(),
                masked.config(),
                masked.service(),
                Optional.of(reason),
                Optional.empty());

        DoctorFinding first = nodeFindings(masked).get(0);
        DoctorFinding second = nodeFindings(misconfigured).get(0);

        assertThat(first.remedy()).contains("ssh node1 systemctl unmask raftkv; then: raftkvctl node start node1");
        assertThat(second.remedy()).startsWith("correct /etc/raftkv/config.yaml:14");
        assertThat(List.of(first, second)).noneMatch(DoctorChecksTest::advisesStartFirst);
    }

    @Test
    void shouldAdviseFreeingSpaceIfTheDiskIsTooFullToStart() {
        NodeFacts down = node(false, HEALTHY, Map.of(), ServiceState.FAILED);
        ExitReason reason = exit(StopCause.NO_SPACE, "/var/lib/raftkv");
        NodeFacts full = new NodeFacts(
                down.status(),
                down.metrics(),
                down.recent(),
                down.config(),
                down.service(),
                Optional.of(reason),
                Optional.empty());

        DoctorFinding finding = nodeFindings(full).get(0);

        assertThat(finding.remedy()).startsWith("free disk space").endsWith("raftkvctl node start node1");
        assertThat(advisesStartFirst(finding)).isFalse();
    }

    @Test
    void shouldKeepReportingCorruptionAfterTheNodeHasRepairedItself() {
        Instant exit = Instant.parse("2026-03-01T10:00:00Z");
        List<NodeHistory> history = List.of(NodeHistory.of(
                "node1",
                List.of(),
                List.of(
                        HistoryEvent.of(
                                exit,
                                HistoryEvent.FAILED,
                                "exit_code",
                                70,
                                "reason",
                                "read failed: block checksum mismatch"),
                        HistoryEvent.of(exit.plusSeconds(9), HistoryEvent.STARTED))));
        NodeFacts healthy = node(true, HEALTHY, Map.of(), ServiceState.RUNNING);

        assertThat(CorruptionCheck.of(healthy, new NodeHistories(List.of(), history, exit.plus(Duration.ofDays(6)))))
                .map(DoctorFinding::evidence)
                .get()
                .asString()
                .contains("checksum mismatch");
        assertThat(CorruptionCheck.of(healthy, new NodeHistories(List.of(), history, exit.plus(Duration.ofDays(8)))))
                .isEmpty();
    }

    @Test
    void shouldAdviseRevertingAnEditedAddress() {
        NodeFacts down = node(false, HEALTHY, Map.of(), ServiceState.FAILED);
        ExitReason reason = exit(StopCause.IDENTITY_CHANGED, "/var/lib/raftkv");
        NodeFacts edited = new NodeFacts(
                down.status(),
                down.metrics(),
                down.recent(),
                down.config(),
                down.service(),
                Optional.of(reason),
                Optional.empty());

        DoctorFinding finding = nodeFindings(edited).get(0);

        assertThat(finding.remedy()).startsWith("revert the configuration").doesNotContain("replace");
        assertThat(advisesStartFirst(finding)).isFalse();
    }

    @Test
    void shouldNotCallOneExitACrashLoop() {
        for (int restarts : new int[] {0, 1, 2}) {
            NodeFacts facts = node(false, HEALTHY, Map.of("NRestarts", "" + restarts), ServiceState.STARTING);

            assertThat(nodeFindings(facts).get(0).evidence().contains("crash loop"))
                    .isEqualTo(restarts > 1);
        }
    }

    @Test
    void shouldTreatLagAsSymptomOnlyForTheFailingRepository() {
        List<ClusterFinding> findings = Stream.of(laggingBackup("offsite", null), laggingBackup("main", "disk full"))
                .flatMap(backup -> ContinuousBackupCheck.of(backup).stream())
                .map(DoctorFinding::finding)
                .toList();

        assertThat(Diagnosis.of(new Situation(cluster(List.of()), Map.of(), List.of()), findings))
                .hasSize(3)
                .filteredOn(each -> each.role() == FindingRole.SYMPTOM)
                .singleElement()
                .satisfies(symptom -> assertThat(symptom.finding().evidence()).startsWith("continuous backup to main"));
    }

    private static BackupPositionStatus laggingBackup(String name, String error) {
        return new BackupPositionStatus(
                new BackupPosition(UUID.randomUUID(), name, UUID.randomUUID(), 1, 1, 1, 0, 1000, error),
                99_000,
                true,
                true);
    }

    @Test
    void shouldFixDataOwnershipBeforeStartingService(@TempDir Path directory) throws IOException {
        Invocation invocation = invocation(directory);
        Map<String, String> host = Map.of("User", "raftkv", "owner", "root", "foreign", "/var/lib/raftkv/1.wal");

        List<DoctorFinding> findings = HostChecks.of(invocation, node(false, HEALTHY, host, ServiceState.FAILED));

        assertThat(codes(findings)).containsExactly("DATA_OWNER");
        assertThat(FindingCode.DATA_OWNER.rank()).isLessThan(FindingCode.SERVICE_DOWN.rank());
    }

    @Test
    void shouldReportClockSkewOnlyBeyondMeasurementError() {
        NodeFacts inSync = node(true, HEALTHY, Map.of(), ServiceState.RUNNING);
        for (double error : new double[] {0.1, 5}) {
            NodeFacts ahead = new NodeFacts(
                    inSync.status(),
                    inSync.metrics(),
                    inSync.recent(),
                    inSync.config(),
                    inSync.service(),
                    inSync.exitMessage(),
                    Optional.of(hostFacts(Map.of(), 3, error)));
            assertThat(codes(HostChecks.checkClocks(List.of(inSync, ahead))))
                    .isEqualTo(error < 1 ? List.of("CLOCKS") : List.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"LimitNOFILE,40,true", "LimitNOFILE,65536,false", "TasksMax,50,true", "TasksMax,infinity,false"})
    void shouldReportALowResourceLimitOfAnUnresponsiveNode(
            String property, String limit, boolean reported, @TempDir Path directory) throws IOException {
        NodeFacts facts = node(false, HEALTHY, Map.of(property, limit), ServiceState.RUNNING);

        assertThat(codes(HostChecks.of(invocation(directory), facts)).contains("RESOURCE_LIMIT"))
                .isEqualTo(reported);
    }

    @Test
    void shouldNameAMaskedServiceBeforeAndAfterItStops() {
        Map<String, String> masked = Map.of("LoadState", "masked");

        assertThat(node(true, HEALTHY, masked, ServiceState.RUNNING).remarks())
                .singleElement()
                .asString()
                .contains("systemctl unmask");
        assertThat(nodeFindings(node(false, HEALTHY, masked, ServiceState.STOPPED))
                        .get(0)
                        .finding()
                        .evidence())
                .contains("masked");
    }

    @Test
    void shouldRegainQuorumInsteadOfWaitingForAMembershipChange() {
        ClusterStatus status = new ClusterStatus(
                "lab",
                null,
                null,
                ClusterVerdict.UNAVAILABLE,
                "",
                1L,
                2,
                -1,
                List.of(status("node1", true), status("node2", false)),
                List.of(),
                ContextDrift.NONE,
                null);
        ClusterFinding running = new ClusterFinding(
                FindingSeverity.WARNING,
                FindingCode.OPERATION_RUNNING,
                null,
                "is running",
                ActionKind.WAIT.instruct("wait"));
        Situation situation = new Situation(
                status,
                Map.of("node2", HostAccess.UNREACHABLE),
                List.of(new UnfinishedOperation(running, "the rebuild", Set.of("node3"), true, true, false)));
        List<ClusterFinding> findings = List.of(
                new ClusterFinding(
                        FindingSeverity.FAILURE,
                        FindingCode.NO_LEADER,
                        null,
                        "no leader",
                        ActionKind.WAIT.instruct("bring back the nodes")),
                new ClusterFinding(FindingSeverity.FAILURE, FindingCode.NODE_DOWN, "node2", "is down", null));

        assertThat(Diagnosis.of(situation, findings))
                .extracting(each -> each.remedy().text())
                .containsExactly("check the node's host and the network", "bring back the nodes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HEAP_FULL | the heap is too small: raise limits.memory",
                "KILLED_BY_KERNEL | the host or the unit ran out of memory: lower limits.memory",
                "UNKNOWN | raftkvctl node logs node1"
            })
    void shouldAdviseARemedyThatWorksOnAStoppedNode(StopCause cause, String remedy) {
        NodeFacts facts = starting(Map.of("NRestarts", "5"), Optional.of(ExitReason.of(cause, "exited")));

        assertThat(nodeFindings(facts).get(0).remedy()).startsWith(remedy).doesNotContain("config apply");
    }

    /** Returns the exit of an agent whose message must not affect the advice. */
    private static ExitReason exit(StopCause cause, String file) {
        return new ExitReason(cause, file, Optional.empty(), "any message", Optional.of("raftkvctl replace node1"));
    }

    private static List<DoctorFinding> nodeFindings(NodeFacts node) {
        ClusterFacts facts = new ClusterFacts(
                cluster(List.of(node.status(), status("node2", true))),
                List.of(node),
                Optional.empty(),
                List.of(),
                Map.of(),
                List.of());
        return new NodeCheck(node, facts).evaluate().stream().toList();
    }

    private static boolean advisesStartFirst(DoctorFinding finding) {
        return finding.finding().advice().first().kind() == ActionKind.START;
    }
}
