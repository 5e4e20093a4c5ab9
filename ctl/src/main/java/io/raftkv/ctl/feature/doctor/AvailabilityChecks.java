package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.LOGS;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.ROLLING;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.TlsHandshakeException;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Combines the findings of {@code raftkvctl status} with the hosts' facts, to explain why nodes do not serve or vote.
 * These checks send no requests, so their advice can be tested for every combination of faults.
 */
record AvailabilityChecks(ClusterFacts facts) {
    List<DoctorFinding> findings() {
        ClusterStatus status = facts.status();
        List<DoctorFinding> findings = new ArrayList<>();
        status.findings().stream().filter(this::isInScope).map(this::refine).forEach(findings::add);
        findings.addAll(DivergenceCheck.of(status));
        StandbyNonvoterCheck.of(status).ifPresent(findings::add);
        findings.removeIf(finding -> !isInScope(finding.finding()));
        findings.addAll(StartGuardCheck.of(facts));
        for (NodeFacts node : facts.nodes()) {
            new NodeCheck(node, facts).evaluate().ifPresent(findings::add);
            HostChecks.checkDiskSpace(node, status).ifPresent(findings::add);
        }
        return findings;
    }

    private boolean isInScope(ClusterFinding finding) {
        return finding.node() == null || facts.node(finding.node()).isPresent();
    }

    private DoctorFinding refine(ClusterFinding finding) {
        Optional<NodeFacts> node = facts.node(finding.node());
        if (finding.kind() == FindingCode.NODE_DOWN) {
            return nodeDown(finding, node.orElseThrow());
        }
        Remedy remedy = switch (finding.kind()) {
            case LAG -> WAIT.run("raftkvctl wait --for=caught-up --timeout 30m");
            case MEMBERSHIP_CHANGE -> WAIT.run("raftkvctl wait --for=healthy --timeout 30m");
            case MIXED_VERSIONS -> ROLLING.run("raftkvctl upgrade run --package FILE");
            case NO_VOTE ->
                finding.advice() == null
                        ? null
                        : connectivityTest(node.orElseThrow()).orElse(finding.advice());
            case DISK, DISK_RESERVE -> node.orElseThrow().diskSpaceRemedy();
            case STANDALONE_NODE -> node.orElseThrow().disableService().then(Remedy.DOCTOR);
            default -> finding.advice();
        };
        return DoctorFinding.of(finding.withRemedy(remedy), null);
    }

    private static DoctorFinding nodeDown(ClusterFinding finding, NodeFacts node) {
        String id = node.id();
        if (TlsHandshakeException.isServerCertificateExpired(node.status().refusal())) {
            // The agent is running, but neither members nor raftkvctl can connect to check whether a restart is safe.
            return DoctorFinding.failure(
                    FindingCode.CERTIFICATE,
                    id,
                    "the certificate has expired",
                    "clients and members cannot connect to this node",
                    REPAIR_HOST
                            .run(node.status().hasId() ? command("raftkvctl tls renew %s", id) : "raftkvctl tls renew")
                            .labeled("install a renewed certificate; if you use the built-in CA"));
        }
        String meaning = node.missingDataWarning()
                .filter(warning -> node.status().isVoter())
                .orElse(null);
        if (node.isStarting()) {
            // Without the host's facts, the agent may have no data and be waiting for a leader in vain.
            Remedy remedy = node.host().isEmpty()
                    ? LOGS.on(id).comment("shows what the node is waiting for")
                    : WAIT.run("raftkvctl wait --for=healthy --timeout 15m")
                            .or("to see what the node is waiting for: "
                                    + LOGS.on(id).text());
            return DoctorFinding.of(
                    finding.withEvidence("not responding yet: the service is starting")
                            .withRemedy(remedy),
                    meaning);
        }
        return DoctorFinding.of(
                node.has("responds_locally") && node.status().hasTimedOut()
                        ? finding.withRemedy(CHECK_NETWORK.instruct(
                                "the agent responds on its own host; check the network path from this machine"))
                        : finding,
                meaning);
    }

    /** Returns a command that tests the network path from the leader to the node. */
    private Optional<Remedy> connectivityTest(NodeFacts node) {
        return facts.node(facts.status().leader())
                .flatMap(NodeFacts::host)
                .map(leader -> CHECK_NETWORK
                        .run(leader.command(
                                "timeout 5 bash -c %s && echo reached || echo not reached",
                                command(
                                        ": </dev/tcp/%s",
                                        node.status().address().replaceFirst(":(\\d+)$", "/$1"))))
                        .comment("tests whether the leader can reach this node's Raft port"));
    }
}
